//tests:need PostgreSQL, web frameworks

// Package frameworks_test holds docs/guides/frameworks.md to what its services do.
package frameworks_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const (
	page   = "../../docs/guides/frameworks.md"
	within = time.Hour // for one command, also on a busy machine
)

func TestEachRightEndpointIsCleanAndEachUsualMistakeIsFound(t *testing.T) {
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, "express")
	testbinary.LinkNodeModules(t, "nestjs")
	command(t, "nestjs", "node_modules/.bin/tsc")
	command(t, "spring", "./build.sh")
	command(t, "hibernate", "./build.sh")
	command(t, ".", idemstorm, "zoo", "run", "--list", "services.yaml", "--parallel", "2", "--quiet")
}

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
			t.Errorf("the page shows code that no file in target/frameworks/express has:\n%s", m[2])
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

// command runs a program that must succeed.
func command(t *testing.T, dir string, words ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir = dir
	// Debian's Python and Ruby have the frameworks. Other versions may come first in PATH.
	// A JVM that optimises less starts in half the time.
	cmd.Env = append(os.Environ(), "NO_COLOR=1", "PATH=/usr/bin:"+os.Getenv("PATH"), "PYTHONDONTWRITEBYTECODE=1", "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s in %s: %v\n%s", strings.Join(words, " "), dir, err, out)
	}
}
