package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// This file finds the database, the tables and the rows that a recorded command needs.

// recordWithTables records on an empty database first, because many suites create their tables. If the command or one
// of its routes fails, it tries the migrations of the project, and then its seeds.
func (t *Test) recordWithTables(ctx context.Context, names record.Names) (record.Recording, error) {
	var failed error
	t.offTheClock(func() { failed = t.installServers(ctx) })
	if failed != nil {
		return record.Recording{}, failed
	}
	log := filepath.Join(t.o.Out, recordLog)
	heard, reached, failed := t.recordOn(ctx, t.o.Target, names, log)
	for range mostAdditions {
		if !t.lacksSomething() || ctx.Err() != nil {
			break
		}
		if err := t.addLacks(); err != nil {
			return heard, err
		}
		if len(heard.Kept) == 0 || heard.Failed { // a lack may be the reason
			heard, reached, failed = t.recordOn(ctx, t.o.Target, names, log)
		}
	}
	if failed != nil && !preflight.MayLackTables(failed) || len(heard.Kept) > 0 && reachesOutside(t.o.Target) {
		return heard, failed
	}
	better, err := t.recordBetter(ctx, names, reached)
	if better == nil {
		return heard, cmp.Or(failed, err)
	}
	return *better, err
}

// recordBetter returns a recording that gets further than the first, and writes its repairs; nil for none.
func (t *Test) recordBetter(ctx context.Context, names record.Names, first preflight.Reached) (*record.Recording, error) {
	type trial struct {
		target  target.Target
		heard   record.Recording
		reached preflight.Reached
		dir     string
	}
	trials := map[string]trial{} // by the digest of the target
	logs := filepath.Join(t.o.Out, filepath.Dir(recordLog))
	search, n := preflight.Search{Best: preflight.AsWritten(t.o.Target), Reached: first}, 0
	again := "Recording again"
	if t.o.Target.Listen {
		again = "Starting again"
	}
	search.Try = func(c preflight.Candidate) preflight.Reached {
		if ctx.Err() != nil {
			return preflight.Reached{}
		}
		if len(c.Repairs) > 0 {
			if earlier, found := trials[c.Target.Digest()]; found {
				return earlier.reached
			}
			t.tell(service.Redact(c.Target, again+" with "+c.Repairs[len(c.Repairs)-1].Line+"."))
		}
		n++
		dir := fmt.Sprint(logs, "-", n)
		heard, reached, _ := t.recordOn(ctx, c.Target, names, filepath.Join(dir, filepath.Base(recordLog))) // reached says enough
		trials[c.Target.Digest()] = trial{c.Target, heard, reached, dir}
		return reached
	}
	isEmpty := len(t.o.Target.Data) == 0
	search.FindDatabase(first.Progress <= preflight.LacksTables || first.Progress < preflight.Served && isEmpty && !t.o.Target.HasSchema())
	if isEmpty {
		search.FindSeed()
	}
	if search.Best.Repairs == nil {
		return nil, ctx.Err()
	}
	best := trials[search.Best.Target.Digest()]
	err := errors.Join(moveLogs(best.dir, logs), t.adoptTrial(best.target, search.Best.Repairs))
	for _, k := range slices.Concat(best.heard.Kept, best.heard.Quiet) {
		t.o.Target.Redactor().Learn(k.Header)
	}
	return &best.heard, err
}

// adoptTrial writes its repairs into the target file. For clicks it adds the stores that the trial has found: one that
// the file lacks may refuse the service, and a person clicks only once.
func (t *Test) adoptTrial(tried target.Target, repairs []preflight.Repair) error {
	t.noteRepairs(repairs)
	if t.o.Target.Listen {
		for _, found := range tried.FoundStores() {
			t.o.Target.NoteFound(found)
		}
	}
	return t.addLacks()
}

// moveLogs leaves all other files alone, since --out may name a folder of the user.
func moveLogs(from, to string) error {
	entries, err := os.ReadDir(from)
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".log" {
			err = errors.Join(err, os.Rename(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())))
		}
	}
	_ = os.Remove(from) // only if it is empty
	return err
}

// reachesOutside reports whether the target file lets the command reach something of the user. A recording that has
// routes is then not repeated.
func reachesOutside(t target.Target) bool { return len(t.Allow) > 0 || t.HasRunningStore() }

// reachedBy says how far a recording has got. log has the output of its command.
func reachedBy(ctx context.Context, from record.Source, heard record.Recording, bed *testbed.Testbed, log string) preflight.Reached {
	tableless := bed.LacksTables(ctx)
	r := preflight.Reached{
		Progress: preflight.Refused, Routes: len(heard.Kept) + len(heard.Quiet),
		UsesServer: bed.SQLStore() != nil && !tableless, UsesFile: testbed.UsesDatabaseFile(bed),
	}
	namesMissingTable := func(file string) bool {
		text, _ := os.ReadFile(file) // what cannot be read names none
		return preflight.NamesMissingTable(string(text))
	}
	lacksTables := tableless && !r.UsesFile && len(heard.Kept) == 0 || namesMissingTable(log) || namesMissingTable(target.LogPath(filepath.Dir(log), 1))
	hasFailed := heard.Ended != nil || slices.ContainsFunc(heard.Missed, func(m record.Missed) bool { return m.Failed })
	switch {
	case from == record.FirstPage{}:
		r.Progress = beforeClicks(bed.Target, r, lacksTables)
	case !hasFailed && (len(heard.Kept) > 0 || heard.Heard == 0):
		r.Progress = preflight.Served
	case lacksTables:
		r.Progress = preflight.LacksTables
	}
	return r
}
