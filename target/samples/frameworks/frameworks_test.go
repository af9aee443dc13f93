// Package frameworks_test holds docs/guides/frameworks.md to what its services do.
package frameworks_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const page = "../../../docs/guides/frameworks.md"

var (
	block       = regexp.MustCompile("(?s)```([a-z]+)\n(.*?)```")
	mistake     = regexp.MustCompile(`target: ([\w-]+)/idemstorm.yaml, env: \{BUG: ([\w-]+)\}`)
	indentation = regexp.MustCompile(`(?m)^[ \t]+`) // a page shows a part of a file without it
)

// People copy the code of the page. So it must be the code that was tested.
func TestThePageShowsTestedCodeAndEachService(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	code := indentation.ReplaceAllString(texts(t, "express"), "")
	for _, m := range block.FindAllStringSubmatch(string(text), -1) {
		if !strings.Contains(code, indentation.ReplaceAllString(m[2], "")) {
			t.Errorf("the page shows code that no file in target/samples/frameworks/express has:\n%s", m[2])
		}
	}
	list, err := os.ReadFile("services.yaml")
	if err != nil {
		t.Fatal(err)
	}
	mistakes := mistake.FindAllStringSubmatch(string(list), -1)
	if targets, err := filepath.Glob("*/idemstorm.yaml"); err != nil || len(targets) < 7 || len(mistakes) != len(targets) {
		t.Fatal("not each service has a mistake, or there are too few: ", targets, err)
	}
	for _, m := range mistakes {
		if row := regexp.MustCompile(`/frameworks/` + m[1] + `\) \|.*\| .` + m[2] + `. \|`); !row.Match(text) {
			t.Errorf("the page has no row for %s with BUG=%s", m[1], m[2])
		}
	}
}

// texts returns the source files of a service, one after the other.
func texts(t *testing.T, dir string) string {
	t.Helper()
	var all strings.Builder
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Type() == os.ModeSymlink:
			return nil
		case d.Name() == "node_modules" || d.Name() == "dist" || d.Name() == "runs":
			return filepath.SkipDir
		case d.IsDir() || filepath.Ext(path) == ".jar":
			return nil
		}
		text, err := os.ReadFile(path)
		all.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}
