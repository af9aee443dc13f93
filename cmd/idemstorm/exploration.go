package main

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/idemstorm/idemstorm/harness"
)

// commandAgain returns the command line that repeats an exploration. It leaves out the flags that only affect the output.
func commandAgain(cmd *cobra.Command) string {
	words := []string{"idemstorm", "explore"}
	for _, name := range []string{
		"target", "variant", "case", "route", "requests", "keys", "all-pairs", "isolation", "replicas", "preemptions", "schedules", "time", "all", "no-reduction",
		"quiet-after", "crash-points", "fault", "cross", "replayed", "params",
	} {
		flag := cmd.Flags().Lookup(name)
		value := flag.Value.String()
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		switch {
		case !flag.Changed:
		case value == "true":
			words = append(words, "--"+name)
		case value == "false":
			words = append(words, "--"+name+"=false")
		default:
			words = append(words, "--"+name, harness.Quote(value))
		}
	}
	return strings.Join(words, " ")
}
