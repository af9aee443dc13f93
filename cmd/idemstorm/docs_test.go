package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// repository is the path from this package to the root of the repository.
const repository = "../.."

// texts returns the files of the repository that have one of the extensions, by their path.
func texts(t *testing.T, extensions ...string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := filepath.WalkDir(repository, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "runs", "bin", "testdata", "node_modules"}, d.Name()):
			return fs.SkipDir
		case !d.Type().IsRegular() || !slices.Contains(extensions, filepath.Ext(path)):
			return nil
		}
		data, err := os.ReadFile(path)
		if !bytes.ContainsRune(data, 0) { // a program that somebody has built has no extension either
			out[strings.TrimPrefix(path, repository+"/")] = string(data)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func markdown(t *testing.T) map[string]string {
	t.Helper()
	return texts(t, ".md")
}

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ +(.+)$`)
	fenced  = regexp.MustCompile("(?s)```.*?```")
)

// Every link leads to a file and a heading that exist.
func TestEveryRelativeLinkInTheDocumentsLeadsSomewhere(t *testing.T) {
	files := markdown(t)
	for name, text := range files {
		for _, m := range link.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
			target, anchor, _ := strings.Cut(m[1], "#")
			if strings.Contains(target, "://") || strings.HasPrefix(target, "mailto:") {
				continue
			}
			path := name
			if target != "" {
				path = filepath.Join(filepath.Dir(name), target)
			}
			if err := reach(files, path, anchor); err != nil {
				t.Errorf("%s links to %s: %v", name, m[1], err)
			}
		}
	}
}

// namedPage matches the name of a page: from the root of the repository, or in its URL.
var namedPage = regexp.MustCompile(`(?:(?:[^\w/-]|\.\./|idemstorm/(?:blob|raw)/main/)docs/)([\w/-]+\.(?:md|json|yaml))(?:#([\w-]+))?`)

// Messages, help texts, comments and scripts name pages too.
func TestEveryPageThatTheCodeNamesExists(t *testing.T) {
	pages, seen := markdown(t), 0
	for name, text := range texts(t, "", ".go", ".md", ".sh", ".js", ".py", ".yaml", ".yml", ".json", ".tmpl") {
		for _, m := range namedPage.FindAllStringSubmatch(text, -1) {
			seen++
			if err := reach(pages, "docs/"+m[1], m[2]); err != nil {
				t.Errorf("%s names a page: %v", name, err)
			}
		}
	}
	if seen < 50 {
		t.Errorf("only %d names were found: the search for them is broken", seen)
	}
}

// Users keep reports and SARIF files for years, and cannot change the links in them.
func TestTheLinksOfReleasedReportsLeadSomewhere(t *testing.T) {
	list, err := os.ReadFile("testdata/released-links.txt")
	if err != nil {
		t.Fatal(err)
	}
	pages := markdown(t)
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		path, anchor, _ := strings.Cut(strings.TrimSpace(line), "#")
		if err := reach(pages, path, anchor); err != nil {
			t.Error(err)
		}
	}
}

// A SARIF file leads to this page for each check that has failed.
func TestEveryCheckHasAHeading(t *testing.T) {
	pages := markdown(t)
	for _, id := range append(invariant.AllIDs(), invariant.Serializable, invariant.SerialAnswers) {
		if err := reach(pages, "docs/reference/invariants.md", id); err != nil {
			t.Errorf("%v; add it to testdata/invariants.md.tmpl", err)
		}
	}
}

// reach returns an error if a file of the repository is missing, or if a page lacks the heading.
func reach(pages map[string]string, path, anchor string) error {
	if _, err := os.Stat(filepath.Join(repository, path)); err != nil {
		return err
	}
	if anchor != "" && filepath.Ext(path) == ".md" && !slices.Contains(anchors(pages[path]), anchor) {
		return fmt.Errorf("%s has no heading %s", path, anchor)
	}
	return nil
}

// anchors returns the link names of a document's headings.
func anchors(text string) (out []string) {
	for _, m := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
		keep := func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case r == '-' || r == '_' || r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r > 127:
				return r
			}
			return -1
		}
		out = append(out, strings.Map(keep, strings.ToLower(link.ReplaceAllString(m[1], ""))))
	}
	return out
}

// Every command in the documents must exist, with its flags.
func TestEveryCommandLineInTheDocumentsParses(t *testing.T) {
	seen := 0
	for name, text := range markdown(t) {
		for line := range strings.Lines(text) {
			for _, words := range commandLines(line) {
				if strings.Contains(line, "{{") {
					continue // a template, whose product is among these files
				}
				seen++
				if err := parses(words); err != nil {
					t.Errorf("%s: %s: %v", name, strings.TrimSpace(line), err)
				}
			}
		}
	}
	if seen < 60 {
		t.Errorf("only %d command lines were found: the search for them is broken", seen)
	}
}

// invoked matches a call of idemstorm in a code block or a code span.
var (
	invoked  = regexp.MustCompile("(?:^ *(?:\\$ )?|`|&& |\\| [^|]*\\| )(?:bin/)?idemstorm( [^`]*)?")
	separate = regexp.MustCompile(` (?:[#>|]|&&|\|\||2>) ?.*$| {2,}[^-].*$|;.*$`)
)

// commandLines are the calls of the program on a line, as words after its name. Prose that begins with the program's name is none: a call's first
// word is in lower case and names a command or is a flag.
func commandLines(line string) (out [][]string) {
	for _, m := range invoked.FindAllStringSubmatch(strings.TrimRight(line, "\n"), -1) {
		words := shellFields(separate.ReplaceAllString(m[1], ""))
		if len(words) > 0 && isCommand(words[0]) {
			out = append(out, words)
		}
	}
	return out
}

var commandForm = regexp.MustCompile(`^(--?)?[a-z][a-z-]*$`)

// isCommand is false for prose such as "idemstorm is …".
func isCommand(word string) bool {
	prose := []string{"is", "can", "does", "runs", "in", "of", "or", "and", "reads", "tells", "on", "never", "finds", "must", "itself"}
	return commandForm.MatchString(word) && !slices.Contains(prose, word)
}

// shellFields splits a line at spaces outside quotes, and removes the quotes.
func shellFields(line string) (words []string) {
	var word strings.Builder
	quote, begun := rune(0), false
	for _, r := range line {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote, begun = r, true
		case quote == 0 && r == ' ':
			if begun {
				words = append(words, word.String())
			}
			word.Reset()
			begun = false
		default:
			word.WriteRune(r)
			begun = true
		}
	}
	if begun {
		words = append(words, word.String())
	}
	return words
}

// parses returns an error for an unknown command or flag, or a wrong number of arguments. It runs nothing.
func parses(words []string) error {
	root := newRootCommand()
	root.SetOut(new(bytes.Buffer))
	words = slices.DeleteFunc(slices.Clone(words), func(w string) bool { return w == "…" || w == "DIR…" })
	cmd, rest, err := root.Find(words)
	if err != nil {
		return err
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return fmt.Errorf("%s: %w", cmd.CommandPath(), err)
	}
	args := cmd.Flags().Args()
	if cmd.HasSubCommands() && len(args) > 0 {
		return unknownCommand(cmd, args[0])
	}
	if cmd.Args == nil {
		return nil
	}
	return validArgs(cmd, args)
}

// validArgs accepts a command without its arguments, since documents mention commands that way.
func validArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return cmd.Args(cmd, args)
}
