package stages

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// This file says what a target runs, and where each part comes from.

func describeSetup(t target.Target) block {
	b := block{"Set-up"}
	server := preflight.CommandLine(project.WithoutEnv(t.Start.Command))
	if t.Start.Compose != "" {
		server += fmt.Sprintf(" (with the variables of %s in %s)", t.Start.Compose, t.Project().ComposeFile)
	}
	b.add("Server", server)
	b.add("Workers", orElse(workerRows(t), "none")...)
	b.add("Stores", orElse(storeRows(t), "none that the target file names")...)
	b.add("Schema", orElse(schemaRows(t), "no migration was run")...)
	b.add("Data", orElse(dataRows(t), "no seed was run")...)
	return b
}

func orElse(rows []string, otherwise string) []string {
	if len(rows) == 0 {
		return []string{otherwise}
	}
	return rows
}

// withSource adds to a command line or a file where it is from.
func withSource(t target.Target, what string, found bool) string {
	if !found {
		return what + " (from the target file)"
	}
	plan := t.Project().Plan(t.Start.Command, t.Start.Port)
	for _, p := range append(plan.Companions, *cmp.Or(plan.Migration, &project.Process{})) {
		if preflight.CommandLine(p.Command) == what {
			return fmt.Sprintf("%s (%s in %s)", what, p.Name, p.Source)
		}
	}
	return what + " (found in the project)"
}

func workerRows(t target.Target) (rows []string) {
	for _, c := range t.Companions {
		rows = append(rows, withSource(t, preflight.CommandLine(project.WithoutEnv(c.Command)), c.Found))
	}
	return rows
}

// storeRows names the addresses and the variables at which throwaway stores answer.
func storeRows(t target.Target) (rows []string) {
	addresses, hasDatabase := t.Project().Addresses(), false
	stores := target.AllStores(t)
	for _, found := range t.FoundStores() {
		stores[found.Addr] = found.Store
	}
	for _, key := range slices.Sorted(maps.Keys(stores)) {
		driver := driverOf(stores[key])
		hasDatabase = hasDatabase || driver.SQL || driver.InFiles
		row := driver.Title + " at " + key
		at := slices.IndexFunc(addresses, func(a project.Address) bool { return !a.Other && target.StoreAddress(a.Addr) == key })
		if at >= 0 {
			row += " (" + strings.TrimPrefix(addresses[at].Name+" in "+addresses[at].Source, " in ") + ")"
		}
		switch {
		case driver.InFiles && target.RunsAsInClone(t):
			row += ": a copy, or empty if Git ignores it"
		case driver.InFiles:
			row += ": a copy"
		case stores[key].Kind != "" && unnamed.WhyNoView(t) == "":
			row += ": a throwaway server answers"
		}
		rows = append(rows, row)
	}
	_, isTaken := stores[t.Start.DatabaseEnv]
	if !hasDatabase && !isTaken && t.Start.DatabaseEnv != target.NoVariable && t.Project().Lookup(t.Start.DatabaseEnv) == "" {
		rows = append(rows, "a throwaway database in "+t.Start.DatabaseEnv+" (set by the test)")
	}
	if !hasDatabase && t.Listen {
		rows = append(rows, "others, such as a file of SQLite, are found during the clicks")
	}
	return rows
}

func driverOf(s target.Store) store.Driver {
	for _, driver := range drivers.All {
		if driver.Name == s.Kind {
			return driver
		}
	}
	return store.Driver{Title: cmp.Or(s.Kind, "a store with its own command")}
}

func schemaRows(t target.Target) (rows []string) {
	if t.Schema.Compose != "" {
		rows = append(rows, fmt.Sprintf("the init scripts of %s in %s", t.Schema.Compose, t.Project().ComposeFile))
	}
	if source := preflight.SchemaSource(t); source != "" || t.Schema.SQL != "" {
		rows = append(rows, withSource(t, cmp.Or(source, "SQL"), t.Schema.Found))
	}
	if len(t.Data) > 0 && len(rows) > 0 {
		rows[len(rows)-1] += ", unless your data bring their tables"
	}
	return rows
}

func dataRows(t target.Target) (rows []string) {
	if len(t.Data) > 0 && userdata.LoginsOf(t).Awaited() {
		rows = append(rows, "no database was copied, since dev has found none (--data)")
	} else if len(t.Data) > 0 {
		rows = append(rows, "a copy of your data (--data)")
	}
	if len(t.Seed.Command) > 0 {
		rows = append(rows, withSource(t, preflight.CommandLine(t.Seed.Command), false))
	}
	if t.Reset.Drafted {
		return append(rows, "rows that the test has made up")
	}
	if source := preflight.SeedSource(t); source != "" || t.Reset.SQL != "" {
		rows = append(rows, withSource(t, cmp.Or(source, "SQL"), t.Reset.Found))
	}
	return rows
}

// projectNotes say where the test differs from the files of the project.
func projectNotes(ctx context.Context, t target.Target, binDir string) []string {
	if !t.WantsSeal() { // the user has seen them before anything ran
		return nil
	}
	stated := target.StatedBy(t, binDir)
	d := dialled.NewDirectory(t.Project(), drivers.All)
	d.Reach = unnamed.Reach(stated)
	notes := d.Differences(ctx, stated, func(command []string) string { return unnamed.WhyUnprotected(t.WorkDir(), t.Allow, command) })
	for _, process := range t.Project().NotRun {
		notes = append(notes, "not checked: "+process)
	}
	return notes
}

// block is a heading and its rows.
type block []string

func (b *block) add(label string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			*b = append(*b, fmt.Sprintf("  %-8s %s", label, strings.Join(strings.Fields(text), " ")))
			label = ""
		}
	}
}

func (b block) String() string { return strings.Join(b, "\n") }
