package project

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/consts"
	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// developmentFiles are usual names that Docker Compose reads only with -f.
var developmentFiles = []string{"compose.dev.yaml", "compose.dev.yml", "docker-compose.dev.yml", "docker-compose.dev.yaml"}

// composeFiles yields the files that Docker Compose reads in a folder, the main one first. Like Compose it then looks in
// the folders above, but not beyond the repository; above tells that it has found them there.
func composeFiles(dir string, known map[string]string) iter.Seq2[[]string, bool] {
	return func(yield func(files []string, above bool) bool) {
		if list := known[consts.ComposeFilePath]; list != "" {
			var files []string
			for name := range strings.SplitSeq(list, cmp.Or(known[consts.ComposePathSeparator], string(os.PathListSeparator))) {
				files = append(files, below(dir, name))
			}
			yield(files, false)
			return
		}
		for in := dir; ; in = filepath.Dir(in) {
			files := firstOf(in, cli.DefaultFileNames...)
			if files != nil {
				files = append(files, firstOf(in, cli.DefaultOverrideFileNames...)...)
			} else if main := firstOf(in, developmentFiles...); main != nil && in == dir {
				ext := filepath.Ext(main[0])
				files = append(main, firstOf(in, strings.TrimSuffix(filepath.Base(main[0]), ext)+".override"+ext)...)
			}
			if files != nil && !yield(files, in != dir) || firstOf(in, ".git") != nil || in == filepath.Dir(in) {
				return
			}
		}
	}
}

func below(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// firstOf is the first of some files that exists, or nothing.
func firstOf(dir string, names ...string) []string {
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return []string{filepath.Join(dir, name)}
		}
	}
	return nil
}

// The limits that harness/limits.md states, for all files together and with their aliases written out. The cost of
// Compose's library grows with the square of the nesting and of the keys in a mapping, so these are checked before it runs.
const (
	mostLevels = 64
	mostValues = 20_000
	mostBytes  = 4 << 20 // of the values, each with the keys above it
	mostFiles  = 100
)

// composeSize is what the Compose files have so far.
type composeSize struct {
	values, bytes int
	files         []string
}

// read returns the text of a file, if it and the files that it names are within the limits.
func (s *composeSize) read(file string) (string, error) {
	if s.files = append(s.files, file); len(s.files) > mostFiles {
		return "", fmt.Errorf("it includes more than the limit of %d files", mostFiles)
	}
	text, err := variables.ReadText(file)
	if err != nil {
		return "", err
	}
	documents := yaml.NewDecoder(strings.NewReader(text))
	for {
		var document yaml.Node
		if documents.Decode(&document) != nil { // the end, or a mistake that the library words
			return text, nil
		}
		if err := s.add(&document, filepath.Dir(file), nil, 0); err != nil {
			return "", err
		}
	}
}

// add counts a node below some keys. A list has the key "".
func (s *composeSize) add(n *yaml.Node, dir string, keys []string, above int) error {
	switch s.values, s.bytes = s.values+1, s.bytes+above+len(n.Value); {
	case len(keys) > mostLevels:
		return fmt.Errorf("line %d is nested deeper than the limit of %d levels", n.Line, mostLevels)
	case s.values > mostValues || s.bytes > mostBytes:
		return errors.New("with its aliases it has more than the limit of 20,000 values or 4 MiB")
	case n.Alias != nil:
		return s.add(n.Alias, dir, keys, above)
	case n.Kind == yaml.ScalarNode && namesFile(keys) && !slices.Contains(s.files, below(dir, n.Value)):
		if _, err := s.read(below(dir, n.Value)); err != nil && !errors.Is(err, os.ErrNotExist) { // it may have a variable
			return fmt.Errorf("%s: %w", n.Value, err)
		}
	}
	for i := 0; i < len(n.Content); i++ {
		inner, key := keys, ""
		if n.Kind == yaml.MappingNode && i+1 < len(n.Content) {
			key, i = n.Content[i].Value, i+1
		}
		if n.Kind != yaml.DocumentNode {
			inner = append(keys, key)
		}
		if err := s.add(n.Content[i], dir, inner, above+len(key)); err != nil {
			return err
		}
	}
	return nil
}

// namesFile reports whether the value below some keys is the name of another Compose file.
func namesFile(keys []string) bool {
	n := len(keys)
	return n >= 2 && (keys[0] == "include" && (n == 2 || keys[2] == "path") || keys[n-2] == "extends" && keys[n-1] == "file")
}
