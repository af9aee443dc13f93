// Package cases runs the cases of the files cases.yaml below target. CONTRIBUTING.md describes their fields.
package cases

import (
	"cmp"
	"maps"
	"slices"

	"go.yaml.in/yaml/v4"
)

// entry is a cases.yaml, a group in it, or a case. The entries below it inherit its fields.
type entry struct {
	Name  string
	Sets  texts
	Slow  bool  // it starts before the others
	Linux bool  // it needs the sealed network, which other systems lack
	Files files `yaml:",inline"`
	First step  `yaml:",inline"`
	Then  []step
	Cases []entry
}

// files says what the project of a case holds.
type files struct {
	Copy   texts             // "server.js", "node", "wallet/*.sql -> wallet/" or "testdata/desk -> src"
	Npm    texts             // folders of the project that get the packages of their lock file
	Build  map[string]string // from a path in the project to the folder of a Go program
	Dir    string            // the folder of the project in which the commands run
	Dotenv bool              // the variables also stand in .env
}

// step is one command, with the changes before it and the result that it must have.
type step struct {
	With, Env     map[string]string
	Before        texts
	Write, Append map[string]string
	Run           string
	Exit          *int

	Says, Once, Lacks texts // in the output, where a run of white space counts as one space
	Matches           texts // regular expressions for the output as it is

	words []string // Run, split into arguments
}

// texts is a list, which may be written as a single text.
type texts []string

func (l *texts) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.ScalarNode {
		*l = texts{node.Value}
		return nil
	}
	return node.Decode((*[]string)(l))
}

// below adds the fields of the group: lists and maps are joined, and other values of the entry replace the group's.
func (e entry) below(group entry) entry {
	e.Slow = e.Slow || group.Slow
	e.Linux = e.Linux || group.Linux
	if e.Sets == nil {
		e.Sets = group.Sets
	}
	if e.Then == nil {
		e.Then = group.Then
	}
	e.Files = files{
		Copy:   slices.Concat(group.Files.Copy, e.Files.Copy),
		Npm:    slices.Concat(group.Files.Npm, e.Files.Npm),
		Build:  joined(group.Files.Build, e.Files.Build),
		Dir:    cmp.Or(e.Files.Dir, group.Files.Dir),
		Dotenv: e.Files.Dotenv || group.Files.Dotenv,
	}
	e.First = e.First.below(group.First)
	return e
}

func (s step) below(group step) step {
	return step{
		With:    joined(group.With, s.With),
		Env:     joined(group.Env, s.Env),
		Before:  slices.Concat(group.Before, s.Before),
		Write:   joined(group.Write, s.Write),
		Append:  joined(group.Append, s.Append),
		Run:     cmp.Or(s.Run, group.Run),
		Exit:    cmp.Or(s.Exit, group.Exit),
		Says:    slices.Concat(group.Says, s.Says),
		Once:    slices.Concat(group.Once, s.Once),
		Lacks:   slices.Concat(group.Lacks, s.Lacks),
		Matches: slices.Concat(group.Matches, s.Matches),
	}
}

// steps returns the first step and the later ones, which inherit only its placeholders, variables and command.
func (e entry) steps() []step {
	all := []step{e.First}
	for _, later := range e.Then {
		all = append(all, later.below(step{With: e.First.With, Env: e.First.Env, Run: e.First.Run}))
	}
	return all
}

func joined(group, own map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, group)
	maps.Copy(all, own)
	return all
}
