package userdata

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// fileIn is the path in the URL of an embedded store. Any other text stays as it is.
func fileIn(text string) string {
	for _, d := range drivers.All {
		if d.InFiles && d.FileIn(text) != "" {
			return d.FileIn(text)
		}
	}
	return text
}

func inFolder(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// embedded is zero if a file is no database.
func embedded(path string) store.Driver {
	info, err := os.Stat(path)
	for _, d := range drivers.All {
		if err == nil && info.Mode().IsRegular() && d.InFiles && d.Holds(path, info.Size()) {
			return d
		}
	}
	return store.Driver{}
}

var plainSQL = regexp.MustCompile(`(?im)^\s*(CREATE|INSERT|COPY)\s`)

// inFile tells the kind of a dump by its content. SQL without a heading is for the database of the service.
func inFile(t target.Target, name string) (Source, error) {
	const headSize = 64 << 10
	s := Source{Name: name, File: inFolder(filepath.Dir(t.File()), name)}
	if info, err := os.Stat(s.File); err != nil || !info.Mode().IsRegular() {
		return s, fmt.Errorf("%s is no file; write dev, the URL of a store, or the path of a dump", name)
	}
	if s.Driver = embedded(s.File); s.Driver.InFiles {
		return s, nil
	}
	head, err := readDump(s.File, headSize)
	if err != nil {
		return s, fmt.Errorf("read %s: %w", name, err)
	}
	for _, fits := range []func(store.Driver) bool{
		func(d store.Driver) bool { return d.Data.IsDump != nil && d.Data.IsDump(head) },
		func(d store.Driver) bool { return d.SQL && t.Starts(d.Name) && plainSQL.Match(head) },
	} {
		if at := slices.IndexFunc(drivers.All, fits); at >= 0 {
			s.Driver = drivers.All[at]
			return s, nil
		}
	}
	return s, fmt.Errorf("%s is no dump that Idemstorm reads; docs/guides/data.md lists the formats", name)
}

// readDump returns the first bytes of a file, which may be packed with gzip.
func readDump(path string, most int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var content io.Reader = io.NewSectionReader(file, 0, most)
	if unpacked, err := gzip.NewReader(file); err == nil {
		content = io.LimitReader(unpacked, most)
	}
	data, err := io.ReadAll(content)
	if len(data) > store.LargestData {
		return nil, store.ErrTooLarge
	}
	return data, err
}
