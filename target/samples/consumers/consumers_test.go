// Package consumers_test holds the example consumers to the verdicts that docs/guides/messages.md promises.
package consumers_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// examples are the target files that test a message.
func examples(t *testing.T) (files []string) {
	found, _ := filepath.Glob("*/*.yaml") // the pattern is valid
	for _, file := range found {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(text, []byte("\nmessage:")) {
			files = append(files, file)
		}
	}
	return files
}

func TestThePageShowsATestedFileAndAllAreShort(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/messages.md")
	if err != nil {
		t.Fatal(err)
	}
	shown := false
	for _, file := range examples(t) {
		text, _ := os.ReadFile(file) // it was just read
		if shown = shown || bytes.Contains(page, text); bytes.Count(text, []byte("\n")) > 12 {
			t.Errorf("%s has more than 12 lines", file)
		}
	}
	if !shown {
		t.Error("docs/guides/messages.md shows none of the target files")
	}
}
