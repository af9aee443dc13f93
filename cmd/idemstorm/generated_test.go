package main

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/idemstorm/idemstorm/cmd/internal/manpage"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/scenarios"
	"github.com/idemstorm/idemstorm/target/zoo"
)

var update = flag.Bool("update", false, "write the generated documents anew")

// invariantEntry is the data for an invariant in the documentation.
type invariantEntry struct {
	invariant.Invariant
	Needed   []string // names of the evidence that it needs
	Variants []string // that break it
}

func invariantEntries() (out []invariantEntry) {
	for _, inv := range invariant.Invariants {
		e := invariantEntry{Invariant: inv}
		for _, need := range inv.Needs {
			e.Needed = append(e.Needed, need.Name)
		}
		for _, v := range zoo.All {
			if v.Invariant == inv.ID {
				e.Variants = append(e.Variants, v.Name)
			}
		}
		out = append(out, e)
	}
	return out
}

// commandEntry is the data for a command in the documentation.
type commandEntry struct {
	Name, Short string
	Flags       []flagEntry
	Shared      []string // names of its flags that commandsPage explains
}

// commandsPage is the data for the page of commands.
type commandsPage struct {
	Shared   []flagEntry    // flags that several commands have with one meaning
	Commands []commandEntry // mainCommands
	Others   []commandEntry // their flags are left to --help
}

var mainCommands = []string{"target check", "test", "check"}

func newCommandsPage(root *cobra.Command) (page commandsPage) {
	uses := map[flagEntry]int{}
	for _, c := range commandEntries(root) {
		if !slices.Contains(mainCommands, c.Name) {
			page.Others = append(page.Others, c)
			continue
		}
		page.Commands = append(page.Commands, c)
		for _, f := range c.Flags {
			if uses[f]++; uses[f] == 2 {
				page.Shared = append(page.Shared, f)
			}
		}
	}
	for i := range page.Commands {
		c := &page.Commands[i]
		c.Flags = slices.DeleteFunc(c.Flags, func(f flagEntry) bool {
			shared := slices.Contains(page.Shared, f)
			if shared {
				c.Shared = append(c.Shared, f.Name)
			}
			return shared
		})
	}
	return page
}

type flagEntry struct{ Name, Usage string }

// commandEntries lists the commands below a command, in the order of its help.
func commandEntries(parent *cobra.Command) (out []commandEntry) {
	commands := parent.Commands()
	if !parent.HasParent() {
		commands = nil
		for _, group := range parent.Groups() {
			for _, cmd := range parent.Commands() {
				if cmd.GroupID == group.ID {
					commands = append(commands, cmd)
				}
			}
		}
	}
	for _, cmd := range commands {
		if cmd.HasSubCommands() {
			out = append(out, commandEntries(cmd)...)
		} else if cmd.IsAvailableCommand() {
			out = append(out, commandEntry{Name: strings.TrimPrefix(cmd.CommandPath(), "idemstorm "), Short: cmd.Short, Flags: flagEntries(cmd)})
		}
	}
	return out
}

// flagEntries has the words of --help, which end with the default.
func flagEntries(cmd *cobra.Command) (out []flagEntry) {
	for _, set := range groupedFlags(cmd) {
		set.VisitAll(func(f *pflag.Flag) {
			if _, usage, shown := manpage.FlagHelp(f); shown {
				out = append(out, flagEntry{f.Name, usage})
			}
		})
	}
	return out
}

// bySuite lists each scenario under its suites, but under full only if it has no other.
func bySuite(all []scenarios.Scenario) map[string][]scenarios.Scenario {
	suites := map[string][]scenarios.Scenario{}
	for _, s := range all {
		for _, suite := range s.Suites {
			if suite != "full" || len(s.Suites) == 1 {
				suites[suite] = append(suites[suite], s)
			}
		}
	}
	return suites
}

func builtIn(t *testing.T) []scenarios.Scenario {
	t.Helper()
	all, err := scenarios.All()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// The lists in the documentation are generated, so that they stay up to date.
func TestTheGeneratedDocumentsSayWhatTheCodeSays(t *testing.T) {
	for name, data := range map[string]any{
		"commands.md":   newCommandsPage(newRootCommand()),
		"invariants.md": map[string]any{"Invariants": invariantEntries(), "Situations": contract.Situations},
		"scenarios.md":  bySuite(builtIn(t)),
	} {
		var want bytes.Buffer
		page := template.New(name + ".tmpl").Funcs(template.FuncMap{
			"join":    func(words []string) string { return strings.Join(words, ", ") },
			"cell":    strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`).Replace,
			"capital": func(text string) string { return strings.ToUpper(text[:1]) + text[1:] },
			"flat":    func(text string) string { return strings.Join(strings.Fields(text), " ") },
		})
		if err := template.Must(page.ParseFiles("testdata/"+name+".tmpl")).Execute(&want, data); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(repository, "docs", "reference", name)
		if *update {
			if err := os.WriteFile(path, want.Bytes(), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		got, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want.String(), string(got)); diff != "" {
			t.Errorf("docs/reference/%s is out of date; go test ./cmd/idemstorm -run TestTheGenerated -update writes it (-code +file):\n%s", name, diff)
		}
	}
}
