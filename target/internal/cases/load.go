package cases

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v4"
)

const (
	fileName = "cases.yaml"

	// suite is the set of make test-all, and of a case that names none.
	suite = "suite"
)

// Case is a case with all that it has inherited, and with its placeholders filled.
type Case struct {
	Name   string // with the names of its groups, such as "wallet/row-lock"
	folder string // of its cases.yaml
	sets   []string
	slow   bool
	linux  bool
	files  files
	steps  []step
}

// Load returns the cases of each cases.yaml in or below a folder.
func Load(root string) (all []Case, _ error) {
	err := filepath.WalkDir(root, func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains(leftOut, d.Name()):
			return fs.SkipDir
		case d.Name() != fileName:
			return nil
		}
		found, err := loadFolder(filepath.Dir(file))
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, found...)
		return nil
	})
	return all, err
}

func read(folder string) (top entry, _ error) {
	text, err := os.ReadFile(filepath.Join(folder, fileName))
	if err != nil {
		return top, err
	}
	err = yaml.Load(text, &top, yaml.WithKnownFields(), yaml.WithUniqueKeys())
	return top, err
}

func loadFolder(folder string) (all []Case, _ error) {
	top, err := read(folder)
	if err != nil {
		return nil, err
	}
	if len(top.Cases) == 0 {
		return nil, errors.New("it lists no cases")
	}
	for _, e := range top.below(entry{Sets: texts{suite}}).leaves() {
		if slices.ContainsFunc(all, func(c Case) bool { return c.Name == e.Name }) {
			return nil, fmt.Errorf("two cases have the name %q", e.Name)
		}
		c, err := e.resolve(folder)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name, err)
		}
		all = append(all, c)
	}
	return all, nil
}

// leaves returns the entries that have no cases below them.
func (e entry) leaves() (all []entry) {
	if len(e.Cases) == 0 {
		return []entry{e}
	}
	for _, child := range e.Cases {
		child.Name = path.Join(e.Name, child.Name)
		all = append(all, child.below(e).leaves()...)
	}
	return all
}

func (e entry) resolve(folder string) (Case, error) {
	c := Case{Name: e.Name, folder: folder, sets: e.Sets, slow: e.Slow, linux: e.Linux, files: e.Files}
	if e.Name == "" || len(e.Sets) == 0 {
		return c, errors.New("a case needs a name and a set")
	}
	for i, written := range e.steps() {
		s, err := written.filled()
		if err == nil {
			err = s.validate(e.Files)
		}
		if err != nil {
			return c, fmt.Errorf("step %d: %w", i+1, err)
		}
		c.steps = append(c.steps, s)
	}
	return c, nil
}

func (s step) validate(f files) error {
	wanted := slices.Concat(s.Says, s.Once, s.Lacks)
	switch {
	case len(s.words) == 0 || s.Exit == nil:
		return errors.New("it needs run and exit")
	case slices.Contains(wanted, "") || slices.Contains(s.Matches, ""):
		return errors.New("an empty text checks nothing")
	case slices.ContainsFunc(wanted, neverInOutput.MatchString):
		return errors.New("a text has a line break or two spaces in a row; use matches")
	case len(f.Copy) == 0 && (len(s.Write)+len(s.Append) > 0 || f.Dotenv):
		return errors.New("it would write into the repository; name its files with copy")
	}
	for _, pattern := range s.Matches {
		_, err := regexp.Compile(pattern)
		if err != nil {
			return err
		}
	}
	return nil
}

var neverInOutput = regexp.MustCompile(`\s\s|[\t\n]`)
