package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/idemstorm/idemstorm/cmd/internal/manpage"
)

// flagGroup is a heading of a command's help, with the names of its flags in the order in which they are shown.
type flagGroup struct {
	title string
	names []string
}

// flagGroups lists the commands whose help groups its flags. A flag that no group names comes last.
var flagGroups = map[string][]flagGroup{
	"idemstorm test": {
		{"Usual flags", []string{"record", "curl", "schema", "migrate", "env", "key", "data"}},
		{"Test a consumer", []string{"message", "queue", "broker"}},
		{"Stores and the network", []string{"redis", "mysql", "allow", "sealed", "unguarded", "downloads"}},
		{"Routes", []string{"route", "shard", "export"}},
		{"Stages", []string{"only", "skip", "all", "time", "parallel", "verbose"}},
	},
}

// groupedFlags returns the flags of a command in sets, which have the titles of their groups as names.
func groupedFlags(cmd *cobra.Command) (sets []*pflag.FlagSet) {
	var grouped []string
	for _, group := range flagGroups[cmd.CommandPath()] {
		set := pflag.NewFlagSet(group.title, pflag.ContinueOnError)
		set.SortFlags = false
		for _, name := range group.names {
			set.AddFlag(cmd.Flags().Lookup(name))
		}
		sets, grouped = append(sets, set), append(grouped, group.names...)
	}
	others := pflag.NewFlagSet("Other flags", pflag.ContinueOnError)
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !slices.Contains(grouped, f.Name) {
			others.AddFlag(f)
		}
	})
	return append(sets, others)
}

// printGroupedUsage replaces cobra's usage text, which sorts all flags by name.
func printGroupedUsage(cmd *cobra.Command) error {
	text := fmt.Sprintf("Usage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
	for _, set := range groupedFlags(cmd) {
		text += fmt.Sprintf("\n%s:\n%s", set.Name(), manpage.PlainSwitches(set.FlagUsagesWrapped(120)))
	}
	_, err := fmt.Fprint(cmd.OutOrStderr(), text)
	return err
}
