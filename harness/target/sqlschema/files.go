// Package sqlschema creates tables from the SQL that a team has: a script, a dump, or a folder or glob of migrations.
package sqlschema

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// Script is the SQL of one file. Whatever is left out of it leaves its lines behind, so that errors can name them.
type Script struct {
	File string // "" for SQL in the target file
	SQL  string
}

// errorAt adds the file and the line to an error. Line 0 is unknown.
func (s Script) errorAt(line int, err error) error {
	switch {
	case s.File == "" && line == 0:
		return err
	case s.File == "":
		return fmt.Errorf("line %d: %w", line, err)
	case line == 0:
		return fmt.Errorf("%s: %w", s.File, err)
	}
	return fmt.Errorf("%s:%d: %w", s.File, line, err)
}

// lineAt is the line of a byte, from 1.
func (s Script) lineAt(offset int) int { return 1 + strings.Count(s.SQL[:offset], "\n") }

// Read returns the scripts of a file, folder or glob in the order in which they run, without their down parts.
func Read(path string) (scripts []Script, err error) {
	files, err := find(path)
	if err != nil {
		return nil, err
	}
	var size int64
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil {
			return nil, err
		}
		size += info.Size()
	}
	if err := textfile.Schema.Check(size); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, file := range files {
		data, err := textfile.Read(file, textfile.Schema)
		if err != nil {
			return nil, err
		}
		sql, err := Decode(data)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		scripts = append(scripts, Script{file, upPart(sql)})
	}
	return scripts, nil
}

// Decode returns the SQL of a file, whatever encoding and line ends it was saved with.
func Decode(data []byte) (string, error) {
	switch {
	case bytes.HasPrefix(data, []byte("PGDMP")):
		return "", errors.New("this dump is in the custom format; convert it with pg_restore --file schema.sql")
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		return "", errors.New("this file is compressed; unpack it with gunzip")
	}
	data, err := textfile.Decode(data)
	if err != nil {
		return "", err
	}
	if bytes.Count(data, []byte("\r\n")) < bytes.Count(data, []byte("\n")) && bytes.IndexByte(data, 0) < 0 {
		return string(data), nil // in a file with Unix lines, a carriage return may be data
	}
	return textfile.Text(data)
}

func find(path string) ([]string, error) {
	info, err := os.Stat(path)
	switch {
	case err == nil && !info.IsDir():
		return []string{path}, nil
	case err != nil && !strings.ContainsAny(path, "*?[{"):
		return nil, err
	}
	folder := filepath.Clean(path) // the part that exists is no pattern, whatever characters it has
	for ; err != nil && folder != filepath.Dir(folder); _, err = os.Stat(folder) {
		folder = filepath.Dir(folder)
	}
	if plan := sqitchPlan(folder); plan != "" && (folder == filepath.Clean(path) || filepath.Dir(plan) == folder) {
		return sqitchFiles(plan)
	}
	pattern, _ := filepath.Rel(folder, path) // it lies there
	var files []string
	for _, pattern := range []string{pattern, filepath.Join(pattern, "**")} {
		found, err := doublestar.Glob(os.DirFS(folder), pattern,
			doublestar.WithFilesOnly(), doublestar.WithNoFollow(), doublestar.WithFailOnIOErrors())
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for _, name := range found {
			if hidden := strings.Contains("/"+name, "/."); !hidden {
				files = append(files, filepath.Join(folder, name))
			}
		}
	}
	if i := slices.IndexFunc(files, programMigration().MatchString); i >= 0 {
		return nil, fmt.Errorf("%s is a program; run your migration tool with schema.command, or name the SQL files with a glob", files[i])
	}
	if files = upFiles(files); len(files) == 0 {
		return nil, fmt.Errorf("%s has no .sql file that migrates up: %w", path, fs.ErrNotExist)
	}
	return files, nil
}
