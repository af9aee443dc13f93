// Package journal writes and reads files of facts: compressed JSON, one value in each line, after a line with the version.
package journal

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
)

// Version is the newest version of these files that this program reads.
const Version = 1

type header struct {
	Schema int `json:"schema"`
}

// Writer writes a file. It is safe for concurrent use, and nil writes nothing.
type Writer struct {
	mu   sync.Mutex
	file *os.File
	zip  *gzip.Writer
	err  error
}

// Create begins a file. The caller must Close it.
func Create(path string) (*Writer, error) {
	file, err := os.Create(path)
	if err != nil {
		return nil, fmt.Errorf("save the facts: %w", err)
	}
	w := &Writer{file: file}
	w.zip, _ = gzip.NewWriterLevel(file, gzip.BestSpeed) // the level is valid
	w.Add(header{Version})
	return w, nil
}

// Add writes a value. Close returns the first error.
func (w *Writer) Add(value any) {
	if w == nil {
		return
	}
	line, err := json.Marshal(value)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.zip == nil {
		err = os.ErrClosed
	} else if err == nil {
		_, err = w.zip.Write(append(line, '\n'))
	}
	w.err = cmp.Or(w.err, err)
}

// Close ends the file.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.zip != nil {
		w.err, w.zip = errors.Join(w.err, w.zip.Close()), nil // it has a megabyte, and a writer may be remembered for long
	}
	if err := errors.Join(w.err, w.file.Close()); err != nil {
		return fmt.Errorf("save the facts in %s: %w", w.file.Name(), err)
	}
	return nil
}

// Read calls use for each value of a file.
func Read[T any](path string, use func(T)) error {
	return ReadWhile(path, func(value T) bool {
		use(value)
		return true
	})
}

// ReadWhile is Read until use returns false.
func ReadWhile[T any](path string, use func(T) bool) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	zip, err := gzip.NewReader(file)
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	var first header
	decoder := json.NewDecoder(zip)
	if err = decoder.Decode(&first); err == nil {
		err = atomicfile.RefuseVersion(path, first.Schema, Version)
	}
	for err == nil {
		var value T
		if err = decoder.Decode(&value); err == nil && !use(value) {
			return nil
		}
	}
	if err != io.EOF {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}

// Save writes a file with one value.
func Save(path string, value any) error {
	w, err := Create(path)
	if err != nil {
		return err
	}
	w.Add(value)
	return w.Close()
}

// Load reads a file that Save has written.
func Load[T any](path string) (value T, err error) {
	n := 0
	if err = Read(path, func(v T) { value, n = v, n+1 }); err == nil && n != 1 {
		err = fmt.Errorf("%s is damaged", path)
	}
	return value, err
}

// Copy writes a file with the changed values of another one.
func Copy[T any](from, to string, change func(T) T) error {
	w, err := Create(to)
	if err != nil {
		return err
	}
	return errors.Join(Read(from, func(value T) { w.Add(change(value)) }), w.Close())
}
