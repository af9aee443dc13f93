package redact

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
)

// LearnFile is Learn for a log, or another file of lines.
func (r *Redactor) LearnFile(path string) error {
	return readLines(path, func(line []byte) { r.Learn(line) })
}

// CopyFile writes a redacted copy of such a file, which may replace it.
func (r *Redactor) CopyFile(from, to string) (changed bool, err error) {
	err = atomicfile.Write(to, func(w io.Writer) (err error) {
		out := bufio.NewWriter(w)
		err = readLines(from, func(line []byte) {
			redacted := logLine(r.Text(string(line)))
			changed = changed || redacted != string(line)
			_, _ = out.WriteString(redacted) // Flush returns the error
		})
		return errors.Join(err, out.Flush())
	})
	return changed, err
}

// Logs redacts the logs in a folder, after their processes have ended.
func (r *Redactor) Logs(dir string) error { return CopyLogs(r, dir, dir) }

// CopyLogs writes redacted copies of the logs in a folder into another one, or in their place.
func CopyLogs(r *Redactor, dir, to string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if path := filepath.Join(dir, entry.Name()); filepath.Ext(path) == ".log" {
			unread := r.LearnFile(path)
			_, unwritten := r.CopyFile(path, filepath.Join(to, entry.Name()))
			err = errors.Join(err, unread, unwritten)
		}
	}
	return err
}

func readLines(path string, take func([]byte)) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	for lines := bufio.NewReader(file); err == nil; {
		var line []byte
		line, err = lines.ReadBytes('\n')
		take(line)
	}
	if err == io.EOF {
		return nil
	}
	return err
}
