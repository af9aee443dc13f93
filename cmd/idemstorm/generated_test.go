package main

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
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

// The lists in the documentation are generated, so that they stay up to date.
func TestTheGeneratedDocumentsSayWhatTheCodeSays(t *testing.T) {
	for name, data := range map[string]any{
		"invariants.md": map[string]any{"Invariants": invariantEntries(), "Situations": contract.Situations},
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
