package operation

import (
	"bytes"
	"errors"
	"os"
	"regexp"
	"testing"
)

func TestTheArchitectureShowsConcludeAsItIs(t *testing.T) {
	source, errSource := os.ReadFile("run.go")
	page, errPage := os.ReadFile("../../README.md")
	if err := errors.Join(errSource, errPage); err != nil {
		t.Fatal(err)
	}
	run := regexp.MustCompile(`(?s)func \(r \*runner\) Conclude\(.*?\n}\n`).Find(source)
	if run == nil || !bytes.Contains(page, run) {
		t.Errorf("harness/README.md must show this:\n%s", run)
	}
}
