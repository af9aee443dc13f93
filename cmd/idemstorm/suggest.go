package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/manpage"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// finish adds shell completion and suggestions for misspelled names to a command and to all commands below it.
func finish(cmd *cobra.Command) {
	if flagGroups[cmd.CommandPath()] != nil {
		cmd.SetUsageFunc(printGroupedUsage)
	} else if !cmd.HasParent() {
		cobra.AddTemplateFunc("plainSwitches", manpage.PlainSwitches)
		cobra.AddTemplateFunc("getsLine", func(c *cobra.Command) bool { return !strings.HasSuffix(c.GroupID, oneLine) })
		cmd.SetUsageTemplate(strings.NewReplacer(
			".FlagUsages |", ".FlagUsages | plainSwitches |", "(eq .GroupID $group.ID)", "(eq .GroupID $group.ID) (getsLine .)",
		).Replace(cmd.UsageTemplate()))
	}
	if choices, ok := argChoices[cmd.CommandPath()]; ok {
		directive := cobra.ShellCompDirectiveNoFileComp
		if cmd.Name() == "run" || cmd.Name() == "show" {
			directive = cobra.ShellCompDirectiveDefault // a scenario may be a file
		}
		cmd.ValidArgsFunction = completeFrom(choices, directive)
	}
	completeFlag := func(flag string, f cobra.CompletionFunc) {
		if cmd.Flags().Lookup(flag) == nil {
			return
		}
		if err := cmd.RegisterFlagCompletionFunc(flag, f); err != nil {
			panic(err) // the flag exists, and finish runs once for each command
		}
	}
	for name, choices := range flagChoices {
		completeFlag(name, completeFrom(choices, cobra.ShellCompDirectiveNoFileComp))
	}
	for name, extension := range fileFlags {
		if extension == "" {
			completeFlag(name, cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs))
		} else {
			completeFlag(name, cobra.FixedCompletions([]cobra.Completion{extension}, cobra.ShellCompDirectiveFilterFileExt))
		}
	}

	if run := cmd.RunE; run != nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error { return addSimilarNames(cmd, args, run(cmd, args)) }
	} else if cmd.HasSubCommands() {
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(cmd, args[0])
			}
			return cmd.Help()
		}
	}
	for _, sub := range cmd.Commands() {
		finish(sub)
	}
}

func unknownCommand(cmd *cobra.Command, word string) error {
	var known []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			known = append(known, sub.Name())
		}
	}
	return fmt.Errorf("%s has no command %q%s; see %s --help", cmd.CommandPath(), word, similarNames(word, known), cmd.CommandPath())
}

// flagError adds a suggestion to an error about an unknown flag. After an unknown command it reports the command instead.
func flagError(cmd *cobra.Command, err error) error {
	if words := cmd.Flags().Args(); cmd.HasSubCommands() && len(words) > 0 {
		return unknownCommand(cmd, words[0])
	}
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return err
	}
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, "--"+f.Name) })
	return fmt.Errorf("%w%s; see %s --help", err, similarNames("--"+unknown.GetSpecifiedName(), known), cmd.CommandPath())
}

// addSimilarNames adds similar names to a usage error, for each argument and flag value that is not a known name.
func addSimilarNames(cmd *cobra.Command, args []string, err error) error {
	if err == nil || exitcode.IsShown(err) || exitcode.Of(err) != verdict.ExitUsage {
		return err
	}
	hint := ""
	suggest := func(word string, choices []choice) {
		var known []string
		for _, c := range choices {
			known = append(known, c.name)
		}
		if !slices.Contains(known, word) {
			hint += similarNames(word, known)
		}
	}
	if choices, ok := argChoices[cmd.CommandPath()]; ok {
		for _, arg := range args {
			suggest(arg, choices())
		}
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		choices, ok := flagChoices[f.Name]
		if !ok {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			suggest(value, choices())
		}
	})
	if hint == "" {
		return err
	}

	// The suggestion replaces the list of all names.
	text := console.OneLine(err)
	for _, list := range []string{"; there are: ", " is none of "} {
		text, _, _ = strings.Cut(text, list)
	}
	return exitcode.With(verdict.ExitUsage, errors.New(text+hint))
}

// similarNames returns "; did you mean …?" with up to three known names that are similar to word, or "". Cobra decides what is similar.
func similarNames(word string, known []string) string {
	near := &cobra.Command{}
	for _, name := range known {
		near.AddCommand(&cobra.Command{Use: strings.ReplaceAll(name, " ", "_"), Run: func(*cobra.Command, []string) {}})
	}
	var quoted []string
	for near.SuggestionsMinimumDistance = 1; near.SuggestionsMinimumDistance <= 2 && len(quoted) == 0; near.SuggestionsMinimumDistance++ {
		for _, name := range near.SuggestionsFor(strings.ReplaceAll(word, " ", "_")) {
			quoted = append(quoted, fmt.Sprintf("%q", strings.ReplaceAll(name, "_", " ")))
		}
	}
	if len(quoted) == 0 || word == "" {
		return ""
	}
	return "; did you mean " + strings.Join(quoted[:min(3, len(quoted))], " or ") + "?"
}
