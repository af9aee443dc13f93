package stages

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// This file gives the set-up its proof for a recorded command or for clicks: a recording.

// recordLog has the output of the source of a recording.
const recordLog = "record/command.log"

// recorder gets the requests of a command or of clicks, and looks for the set-up with which they work.
type recorder struct {
	setup   *setup
	user    *dialog
	clock   *clock
	on      *resources
	sources func() record.Source // gives that of each recording
	heard   record.Recording     // in the last call of routes
}

func (r *recorder) beds() recordingBeds { return recordingBeds{r.setup, r.on} }

// setUpAndRecord returns the recording that gets furthest. At a terminal, the user may choose what no guess has found.
func (r *recorder) setUpAndRecord(ctx context.Context, names record.Names) (heard record.Recording, failed error) {
	for again := true; again; {
		r.clock.without(func() { failed = r.on.installServers(ctx, r.setup.o) })
		if failed != nil {
			return heard, failed
		}
		heard, failed = r.recordBest(ctx, names)
		if r.setup.failure.Load() == nil || r.setup.o.Listen != nil && r.setup.summary.isShown() { // the clicks have taken the keyboard
			break
		}
		r.clock.without(func() { again, failed = r.user.offerCandidates(ctx, "", failed) })
		again = again && failed == nil
	}
	r.setup.showSummary(ctx)
	return heard, failed
}

// recordBest looks for the set-up whose recording gets furthest. It writes the repairs, and gives the testbed of that
// recording to the pool.
func (r *recorder) recordBest(ctx context.Context, names record.Names) (record.Recording, error) {
	logs := filepath.Join(r.setup.o.Out, filepath.Dir(recordLog))
	search := preflight.Setup{Best: preflight.AsWritten(r.setup.o.Target)}
	recordings := map[string]record.Recording{} // by the folder of their logs
	var open openRecordings
	search.Migrate = func(c preflight.Candidate) preflight.Tables {
		ctx, cancel := context.WithDeadline(ctx, r.clock.deadline())
		defer cancel()
		return preflight.TablesOf(ctx, r.on.postgres, c.Target, r.setup.o.Out)
	}
	search.Try = func(c preflight.Candidate) preflight.Reached {
		stays := search.Reached.Logs
		if reachesOutside(c.Target) { // two testbeds would meet there
			stays = ""
		}
		err := cmp.Or(ctx.Err(), open.closeOthers(ctx, stays))
		dir := logs
		if _, isTaken := recordings[logs]; err == nil && (isTaken || c.Repairs != nil) {
			dir, err = preflight.NewLogFolder(r.setup.o.Out)
		}
		if err != nil {
			return preflight.Unopened(err)
		}
		log := filepath.Join(dir, filepath.Base(recordLog))
		if len(recordings) > 0 {
			defer process.Wait{For: "a further recording of the set-up", LastLine: process.LastLineOf(log)}.Begin(ctx)()
		}
		heard, reached, _ := r.recordOn(ctx, c.Target, names, log, &open) // reached has the error
		recordings[dir] = heard
		reached.Logs = dir
		reached.Err = c.Target.Redactor().Error(reached.Err)
		return reached
	}
	err := r.runSetup(ctx, &search)
	best := search.Reached
	heard := recordings[best.Logs]
	err = errors.Join(err, open.closeOthers(ctx, best.Logs))
	if best.Logs != logs && best.Err == nil { // an error names its own folder
		if _, isTaken := recordings[logs]; isTaken {
			_, notKept := preflight.KeepLogs(r.setup.o.Target, logs, r.setup.o.Out)
			err = errors.Join(err, notKept)
		}
		err = errors.Join(err, os.MkdirAll(logs, 0o755), moveLogs(best.Logs, logs))
		search.Reached.Logs = logs
	}
	r.setup.failure.Store(nil)
	hasNoRoute := best.Progress < preflight.Served && heard.Heard > 0 && len(heard.Kept) == 0
	if ctx.Err() == nil && (best.Err != nil || hasNoRoute || len(best.Untaken) > 0 && best.Progress >= preflight.Refused) {
		r.setup.failure.Store(new(search.Failure()))
	}
	if search.Best.Repairs != nil {
		err = errors.Join(err, r.setup.applyRepairs(search.Best.Repairs, false))
	}
	for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
		r.setup.o.Target.Redactor().Learn(k.Header)
	}
	err = errors.Join(err, r.beds().handOn(ctx, &open, heard))
	return heard, cmp.Or(err, best.Err, ctx.Err())
}

// runSetup begins with the migration and the seed of the project, unless they may be of no use. Nobody should have to
// click on a guess.
func (r *recorder) runSetup(ctx context.Context, search *preflight.Setup) error {
	of := r.setup.o.Target
	if of.Listen || record.MayMakeTables(of) {
		search.Reached = search.Try(search.Best)
		return search.Run(ctx)
	}
	ctx, cancel := context.WithDeadline(ctx, r.clock.deadline())
	defer cancel()
	return search.RunFromGuess(ctx)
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
	r.Missing, r.PortClash = preflight.MissingTable(logged), preflight.NamesPortClash(string(ofServer))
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

// recordOn records once, with the output of the source in path. open takes its testbed, and may be nil.
func (r *recorder) recordOn(
	ctx context.Context, of target.Target, names record.Names, path string, open *openRecordings,
) (heard record.Recording, reached preflight.Reached, failed error) {
	from := r.sources()
	failed = r.withRecording(ctx, from, of, path, open, func(ctx context.Context, bed *testbed.Testbed, log *os.File) (err error) {
		heard, err = record.Run(ctx, bed, from, names, log)
		for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
			of.Redactor().Learn(k.Header)
		}
		if of.Listen && len(heard.Kept) > 0 { // a command may write to databases that only its tests use
			bed.NoteDatabases()
		}
		reached = reachedBy(ctx, from, heard, bed, log.Name())
		return err
	})
	if failed != nil {
		reached = preflight.Unopened(failed)
	}
	return heard, reached, failed
}

// withRecording is withTestbed within the time of the test, in which that of a person does not count.
func (r *recorder) withRecording(
	ctx context.Context, from record.Source, of target.Target, path string, open *openRecordings, run recordFunc,
) (err error) {
	if person, isPerson := from.(*record.Person); isPerson {
		defer putOffAtOwnLogin(of, person, r.user.mayAsk())()
		r.clock.without(func() { err = r.beds().withPrivateLogs(ctx, of, path, run) })
		return err
	}
	ctx, cancel := context.WithDeadline(ctx, r.clock.deadline())
	defer cancel()
	if of.Listen {
		return r.beds().withPrivateLogs(ctx, of, path, run)
	}
	return r.beds().withTestbed(ctx, of, path, open, run)
}

// putOffAtOwnLogin spares a person the clicks on an empty database, if the service shows its own only at the first of
// them. A script cannot click again, so its clicks are played on the copy afterwards.
func putOffAtOwnLogin(of target.Target, person *record.Person, isAtTerminal bool) (stop func()) {
	return watchLacks(of, func() {
		own, _ := userdata.LoginsOf(of).Instead() // the set-up reports the error
		if own.Addr != "" && isAtTerminal {
			person.PutOff("The service has now shown its database. Wait until the test has copied it, and then begin again.")
		}
	})
}

// beforeClicks doubts a start page that works: later pages may need the migrations and the seeds of the project.
func beforeClicks(t target.Target, r preflight.Reached, lacksTables bool) preflight.Progress {
	isEmpty, project := len(t.Data) == 0, t.Project()
	switch {
	case lacksTables, isEmpty && !t.HasSchema() && !r.UsesServer && len(project.Migrations(t.Start.Command)) > 0:
		return preflight.LacksTables
	case isEmpty && reflect.DeepEqual(t.Reset, target.Reset{}) && len(project.Seeds(t.Start.Command)) > 0:
		return preflight.Refused
	}
	return preflight.Served
}
