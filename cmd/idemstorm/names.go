package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/scenarios"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// choice is one name that a flag or an argument accepts.
type choice struct{ name, about string }

// flagChoices lists the names that a flag accepts, by the flag's name, which means the same in every command. Shell completion and the
// suggestions for misspelled names use these lists.
var flagChoices = map[string]func() []choice{
	"suite": func() []choice {
		all, _ := scenarios.All() // a test of scenarios parses the built-in files
		var suites []string
		for _, s := range all {
			suites = append(suites, s.Suites...)
		}
		slices.Sort(suites)
		return plainChoices(slices.Compact(suites))
	},
	"variant":   variantChoices,
	"strategy":  func() []choice { return plainChoices(contract.StrategyNames()) },
	"case":      func() []choice { return plainChoices(caseNames()) },
	"fault":     func() []choice { return plainChoices(crashes.Faults()) },
	"isolation": func() []choice { return plainChoices([]string{"read committed", "repeatable read", "serializable"}) },
	"route":     func() []choice { return plainChoices([]string{"order", "checkout"}) },
	"log-level": func() []choice { return plainChoices([]string{"debug", "info", "warn", "error"}) },
}

// argChoices lists the names that a command accepts as arguments, by the command's path.
var argChoices = map[string]func() []choice{
	"idemstorm run":            scenarioChoices,
	"idemstorm scenarios show": scenarioChoices,
	"idemstorm zoo run":        variantChoices,
	"idemstorm zoo record":     variantChoices,
	"idemstorm zoo explore": func() (out []choice) {
		for _, v := range zoo.All {
			if v.Explore != nil {
				out = append(out, choice{v.Name, "breaks " + v.ExplorationInvariant()})
			}
		}
		return out
	},
}

// fileFlags are the flags that take a file, with its extension, or a directory, with "".
var fileFlags = map[string]string{"target": "yaml", "list": "yaml", "replay": "json", "out": "", "pg-bin": "", "dir": ""}

func plainChoices(names []string) (out []choice) {
	for _, name := range names {
		out = append(out, choice{name: name})
	}
	return out
}

func scenarioChoices() (out []choice) {
	all, _ := scenarios.All()
	for _, s := range all {
		out = append(out, choice{s.Name, s.Summary})
	}
	return out
}

func variantChoices() (out []choice) {
	for _, v := range zoo.All {
		out = append(out, choice{v.Name, "breaks " + v.Invariant})
	}
	return out
}

func caseNames() (names []string) {
	for _, c := range rig.Cases {
		names = append(names, c.Name)
	}
	return append(names, rig.WebhookCase.Name)
}

// completeFrom completes a word from a list of names. It leaves out names that are on the command line already.
func completeFrom(choices func() []choice, directive cobra.ShellCompDirective) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		var out []cobra.Completion
		for _, c := range choices() {
			if strings.HasPrefix(c.name, prefix) && !slices.Contains(args, c.name) {
				out = append(out, cobra.CompletionWithDesc(c.name, c.about))
			}
		}
		return out, directive
	}
}
