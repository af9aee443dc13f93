package sqlite

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// The files of a database, by what follows its name.
const (
	mainFile    = ""
	walFile     = "-wal"
	journalFile = "-journal"
)

var suffixes = []string{mainFile, walFile, journalFile, "-shm"}

// header begins every database that is not encrypted.
const header = "SQLite format 3\x00"

func isDatabase(path string, size int64) bool {
	const smallestPage = 512
	if size%smallestPage != 0 {
		return false
	}
	begin, _ := readFile(path, int64(len(header))) // the service cannot read such a file either
	return string(begin) == header
}

func copyDatabase(ctx context.Context, from, to string) error {
	files, err := takeImage(ctx, from)
	if err != nil {
		return err
	}
	return files.save(to)
}

// walHeader is the size of the part of a write-ahead log that changes whenever the log begins again.
const walHeader = 32

// image has the files of a database as a crash would leave them, by suffix. SQLite recovers the committed rows from it.
type image map[string][]byte

// takeImage copies a database without a lock, because even a reader's lock can make a writer fail with SQLITE_BUSY.
// The copy counts if the main file has stood still meanwhile, and the log has only grown.
func takeImage(ctx context.Context, path string) (image, error) {
	for {
		files := image{}
		for _, suffix := range []string{mainFile, walFile, journalFile} {
			data, err := readFile(path+suffix, -1)
			if err != nil {
				return nil, err
			}
			files[suffix] = data
		}
		begin, beginErr := readFile(path+walFile, walHeader)
		again, err := readFile(path, -1)
		if err = errors.Join(beginErr, err); err != nil {
			return nil, err
		}
		wal := files[walFile]
		if bytes.Equal(again, files[mainFile]) && bytes.Equal(begin, wal[:min(len(wal), walHeader)]) {
			return files, nil
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("the service writes to it without a pause: %w", ctx.Err())
		case <-time.After(time.Millisecond):
		}
	}
}

// readFile reads the first bytes of a file, or all for a negative size. A missing file is empty.
func readFile(path string, size int64) (data []byte, err error) {
	if size < 0 {
		data, err = os.ReadFile(path)
	} else if f, failed := os.Open(path); failed != nil {
		err = failed
	} else {
		defer f.Close()
		data, err = io.ReadAll(io.LimitReader(f, size))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return data, err
}

// save writes the image as the database at path.
func (i image) save(path string) error {
	for suffix, data := range i {
		if err := os.WriteFile(path+suffix, data, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// stamp tells whether a database was written, without reading it.
type stamp [3]struct {
	size     int64
	modified int64
}

// stampOf returns the stamp of a database. It is not sure if a later write could leave it as it is.
func stampOf(path string) (s stamp, sure bool) {
	sure = true
	for i, suffix := range []string{mainFile, walFile, journalFile} {
		if info, err := os.Stat(path + suffix); err == nil {
			if info.Size() > 0 { // a reader creates an empty log
				s[i].size, s[i].modified = info.Size(), info.ModTime().UnixNano()
			}
			sure = sure && time.Since(info.ModTime()) > capture.CoarsestClock
		}
	}
	return s, sure
}
