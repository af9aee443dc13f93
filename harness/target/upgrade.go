package target

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// fileHead has the fields that decide how the other fields of a file are read.
type fileHead struct {
	Version int    `yaml:"version"` // 0 if the file states none, which means the newest one
	EnvFile string `yaml:"env_file"`
}

// migration reads a file of an older version as one of the newest version. No other code reads a file's version. The
// stored file and its digest stay as they are.
type migration struct {
	literal bool    // ${NAME} is plain text
	doubts  []error // for the user; each begins with its field
}

func newMigration(head fileHead) *migration {
	m := &migration{literal: head.Version == 1 && head.EnvFile == ""}
	if head.Version != 0 && head.Version < Version {
		m.doubts = append(m.doubts, fmt.Errorf("version: %d is read as %d, which %s; write version: %[2]d (idemstorm help upgrading)",
			head.Version, Version, changesSince(head.Version)))
	}
	return m
}

// changesSince names what a test now does otherwise than for a file of an older version.
func changesSince(version int) string {
	changes := []struct {
		version int // the first that had it
		text    string
	}{
		{2, "asks where it guessed from names"},
		{3, "seals the service"},
		{4, "keeps the test short (--thorough runs all of it)"},
		{5, "asks about each duty that it could not try"},
		{6, "only warns of a wrong answer beside right data (--strict fails)"},
	}
	var texts []string
	for _, c := range changes {
		if c.version > version {
			texts = append(texts, c.text)
		}
	}
	return strings.Join(texts, ", ")
}

// text returns a value of the file as the newest version writes it. In version 1, ${NAME} was plain text unless the
// file had an env_file.
func (m *migration) text(field, text string) string {
	if !m.literal {
		return text
	}
	if found := variables.Reference.FindStringSubmatch(text); found != nil {
		m.doubts = append(m.doubts, fmt.Errorf("%s: ${%s} is sent literally; to take it from the environment, write version: %d", field, found[1], Version))
	}
	return strings.ReplaceAll(text, "${", "$${")
}
