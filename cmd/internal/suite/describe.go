package suite

import (
	"fmt"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Show describes a scenario, or prints its file.
func Show(stdout io.Writer, name string, asYAML bool) error {
	s, err := scenarios.Find(name)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if asYAML {
		text, err := scenarios.Source(name)
		if err == nil {
			_, err = stdout.Write(text)
		}
		return err
	}
	var entries []terminal.Listed
	add := func(name, format string, values ...any) {
		entries = append(entries, terminal.Listed{Cells: []string{name}, Text: fmt.Sprintf(format, values...)})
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
	return terminal.WriteList(stdout, console.Terminal(), entries)
}

// List prints the built-in scenarios.
func List(stdout io.Writer) error {
	all, err := scenarios.All()
	if err != nil {
		return err
	}
	var entries []terminal.Listed
	for _, s := range all {
		entries = append(entries, terminal.Listed{Cells: []string{s.Name, strings.Join(s.Suites, ",")}, Text: s.Summary})
	}
	return terminal.WriteList(stdout, console.Terminal(), entries)
}
