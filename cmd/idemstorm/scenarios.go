package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/scenarios"
)

func newScenariosCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "scenarios",
		Short: "List and show the built-in scenarios",
		Long: `A scenario is a YAML file that describes the servers, the traffic, the faults, and the invariants to check. Run a built-in scenario by
its name, or copy it as a start for your own.`,
		Example: `  idemstorm scenarios list
  idemstorm scenarios show store-outage`,
	}
	list := &cobra.Command{
		Use:     "list",
		Short:   "List the built-in scenarios",
		Long:    "List prints the name of each built-in scenario, its suites, and what it does.",
		Example: "  idemstorm scenarios list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := scenarios.All()
			if err != nil {
				return err
			}
			var entries []reports.Listed
			for _, s := range all {
				entries = append(entries, reports.Listed{Cells: []string{s.Name, strings.Join(s.Suites, ",")}, Text: s.Summary})
			}
			return reports.WriteList(cmd.OutOrStdout(), terminal(), entries)
		},
	}

	var asYAML bool
	show := &cobra.Command{
		Use:   "show SCENARIO",
		Short: "Show what a scenario does and which bugs it catches",
		Long: `Show describes a built-in scenario or a scenario file: what it does, which bugs it catches, its servers, phases and faults, and the
invariants that it checks. With --yaml it prints the complete file.`,
		Example: "  idemstorm scenarios show store-outage\n  idemstorm scenarios show store-outage --yaml > mine.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := scenarios.Find(args[0])
			if err != nil {
				return exitWith(verdict.ExitUsage, err)
			}
			if asYAML {
				text, err := scenarios.Source(args[0])
				if err == nil {
					_, err = cmd.OutOrStdout().Write(text)
				}
				return err
			}
			var entries []reports.Listed
			add := func(name, format string, values ...any) {
				entries = append(entries, reports.Listed{Cells: []string{name}, Text: fmt.Sprintf(format, values...)})
			}
			add(s.Name, "%s", s.Summary)
			add("catches", "%s", strings.TrimSpace(s.Catches))
			add("suites", "%s", strings.Join(s.Suites, ", "))
			add("servers", "%d replica(s), stale after %v, deadline %v", s.Subject.Replicas, s.Subject.StaleAfter, s.Subject.Deadline)
			for _, p := range s.Workload.Phases {
				add("phase", "%s: %s, %s loop, %d clients", p.Name, p.Shape, p.Loop, p.Clients)
			}
			for _, f := range s.Faults {
				add("fault", "%s on %s at %v for %v", f.Kind, f.On, f.At, f.For)
			}
			add("judges", "%s", strings.Join(s.Invariants, ", "))
			return reports.WriteList(cmd.OutOrStdout(), terminal(), entries)
		},
	}
	show.Flags().BoolVar(&asYAML, "yaml", false, "print the scenario's file")
	cmd.AddCommand(list, show)
	return cmd
}
