package stages

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// This file gives the set-up its proof for a recorded command or for clicks: a recording.

// setUpAndRecord returns the recording that gets furthest. At a terminal, the user may choose what no guess has found.
func (t *Test) setUpAndRecord(ctx context.Context, names record.Names) (heard record.Recording, failed error) {
	for again := true; again; {
		t.offTheClock(func() { failed = t.installServers(ctx) })
		if failed != nil {
			return heard, failed
		}
		heard, failed = t.recordBest(ctx, names)
		if t.failure.Load() == nil || t.o.Listen != nil && t.summary().isShown() { // the clicks have taken the keyboard
			break
		}
		t.offTheClock(func() { again, failed = t.offerCandidates(ctx, "", failed) })
		again = again && failed == nil
	}
	t.showSetup(ctx)
	return heard, failed
}

// recordBest looks for the set-up whose recording gets furthest. It writes the repairs, and gives the testbed of that
// recording to the pool.
func (t *Test) recordBest(ctx context.Context, names record.Names) (record.Recording, error) {
	logs := filepath.Join(t.o.Out, filepath.Dir(recordLog))
	setup := preflight.Setup{Best: preflight.AsWritten(t.o.Target)}
	recordings := map[string]record.Recording{} // by the folder of their logs
	var open openRecordings
	setup.Migrate = func(c preflight.Candidate) preflight.Tables {
		ctx, cancel := context.WithDeadline(ctx, t.deadline())
		defer cancel()
		return preflight.TablesOf(ctx, t.postgres, c.Target, t.o.Out)
	}
	setup.Try = func(c preflight.Candidate) preflight.Reached {
		stays := setup.Reached.Logs
		if reachesOutside(c.Target) { // two testbeds would meet there
			stays = ""
		}
		err := cmp.Or(ctx.Err(), open.closeOthers(ctx, stays))
		dir := logs
		if _, isTaken := recordings[logs]; err == nil && (isTaken || c.Repairs != nil) {
			dir, err = preflight.NewLogFolder(t.o.Out)
		}
		if err != nil {
			return preflight.Unopened(err)
		}
		log := filepath.Join(dir, filepath.Base(recordLog))
		if len(recordings) > 0 {
			defer process.Wait{For: "a further recording of the set-up", LastLine: process.LastLineOf(log)}.Begin(ctx)()
		}
		heard, reached, _ := t.recordOn(ctx, c.Target, names, log, &open) // reached has the error
		recordings[dir] = heard
		reached.Logs = dir
		reached.Err = c.Target.Redactor().Error(reached.Err)
		return reached
	}
	err := t.runSetup(ctx, &setup)
	best := setup.Reached
	heard := recordings[best.Logs]
	err = errors.Join(err, open.closeOthers(ctx, best.Logs))
	if best.Logs != logs && best.Err == nil { // an error names its own folder
		if _, isTaken := recordings[logs]; isTaken {
			_, notKept := preflight.KeepLogs(t.o.Target, logs, t.o.Out)
			err = errors.Join(err, notKept)
		}
		err = errors.Join(err, os.MkdirAll(logs, 0o755), moveLogs(best.Logs, logs))
		setup.Reached.Logs = logs
	}
	t.failure.Store(nil)
	hasNoRoute := best.Progress < preflight.Served && heard.Heard > 0 && len(heard.Kept) == 0
	if ctx.Err() == nil && (best.Err != nil || hasNoRoute || len(best.Untaken) > 0 && best.Progress >= preflight.Refused) {
		t.failure.Store(new(setup.Failure()))
	}
	if setup.Best.Repairs != nil {
		err = errors.Join(err, t.applyRepairs(setup.Best.Repairs, false))
	}
	for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
		t.o.Target.Redactor().Learn(k.Header)
	}
	err = errors.Join(err, t.handOn(ctx, &open, heard))
	return heard, cmp.Or(err, best.Err, ctx.Err())
}

// runSetup begins with the migration and the seed of the project, unless they may be of no use. Nobody should have to
// click on a guess.
func (t *Test) runSetup(ctx context.Context, setup *preflight.Setup) error {
	of := t.o.Target
	if of.Listen || record.MayMakeTables(of) {
		setup.Reached = setup.Try(setup.Best)
		return setup.Run(ctx)
	}
	ctx, cancel := context.WithDeadline(ctx, t.deadline())
	defer cancel()
	return setup.RunFromGuess(ctx)
}

// endAtRefusedLogin ends a start whose service was refused at a database that the target file does not name yet. Such
// a service may neither listen nor exit. The set-up then adds that line, and starts it again.
func endAtRefusedLogin(t target.Target, end func()) (stop func()) {
	refused := func() int {
		return len(slices.DeleteFunc(t.FoundStores(), func(f target.Found) bool { return f.Store.Database == "" }))
	}
	known := refused()
	return watchLacks(t, func() {
		if refused() > known {
			end()
		}
	})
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
		UsesServer: bed.SQLStore() != nil && !tableless, UsesFile: testbed.UsesDatabaseFile(bed), Wipes: testbed.DropsAtStart(bed),
		Usable: len(heard.Kept) > 0 && !heard.Failed, NoGuesses: len(heard.Kept) > 0 && reachesOutside(bed.Target),
	}
	ofCommand, _ := os.ReadFile(log) // what cannot be read names no table
	ofServer, _ := os.ReadFile(bed.Replicas[0].Log())
	logged := string(ofServer) + string(ofCommand)
	lacksTables := tableless && !r.UsesFile && len(heard.Kept) == 0 || preflight.NamesMissingTable(logged)
	r.Missing = preflight.MissingTable(logged)
	if r.Routes > 0 && !reachesOutside(bed.Target) {
		r.Untaken = testbed.AwaitWorkers(ctx, bed)
	}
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
