package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file opens the testbed of a recording, and lets it go on to serve its routes.

// recordingBeds opens the testbeds of recordings, in the form that the planned stages need.
type recordingBeds struct {
	setup *setup
	on    *resources
}

// recordFunc records on a testbed, with a log.
type recordFunc func(context.Context, *testbed.Testbed, *os.File) error

// withPrivateLogs is withTestbed for a service that may log what a person has typed. The logs reach path only at the
// end, so a test that is killed leaves none.
func (b recordingBeds) withPrivateLogs(ctx context.Context, of target.Target, path string, run recordFunc) error {
	private, err := tempdir.New("idemstorm-logs-")
	if err != nil {
		return err
	}
	dir := filepath.Dir(path)
	err = b.withTestbed(ctx, of, filepath.Join(private.Path, filepath.Base(path)), nil, run)
	err = redact.Reword(err, strings.NewReplacer(private.Path, dir).Replace)
	return errors.Join(err, os.MkdirAll(dir, 0o755), redact.CopyLogs(of.Redactor(), private.Path, dir), private.Remove())
}

// withTestbed opens a testbed for one recording, and a log at path. open takes that testbed if the routes can use it, and
// may be nil.
func (b recordingBeds) withTestbed(ctx context.Context, of target.Target, path string, open *openRecordings, run recordFunc) (failed error) {
	o, err := b.options(of)
	if err = cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o755)); err != nil {
		return err
	}
	log, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { failed = errors.Join(failed, log.Close(), of.Redactor().Logs(filepath.Dir(path))) }()
	o.Dir = filepath.Dir(path)
	running, end := context.WithCancel(b.on.shortcuts.Learning(ctx))
	defer end()
	stopWatching := endAtRefusedLogin(of, end)
	recording, err := b.on.pool.OpenRecording(running, o)
	stopWatching()
	if err != nil {
		return fmt.Errorf("%w (logs: %s)", err, o.Dir)
	}
	stays := open != nil && recording.ExpectRoutes(ctx)
	err = run(ctx, recording.Testbed(), log)
	switch isLate := errors.Is(ctx.Err(), context.DeadlineExceeded); {
	case isLate && of.Listen:
		err = fmt.Errorf("the clicks were not played within the time of the test; raise --time. See %s", path)
	case isLate:
		err = fmt.Errorf("record: %s has not ended within the time of the test; it must not watch or wait for a key. See %s", of.Record, path)
	}
	if err != nil || !stays {
		return errors.Join(err, recording.Close(ctx))
	}
	bed := recording.Testbed()
	if bed.Sealed() && len(bed.Replicas) > 0 && len(service.StoresInUse(bed)) == 0 { // so the first checks may run side by side
		b.on.pace.noteStage(bed.OpenTook(), false)
	}
	*open = append(*open, openRecording{recording, o.Dir})
	return recording.SaveLogs()
}

// options are those that the check of a route asks for, with one server. The testbed of clicks is not kept.
func (b recordingBeds) options(of target.Target) (testbed.Options, error) {
	if b.setup.o.mayShortenSleeps() && !of.Listen {
		of = target.WithPreloads(of)
	}
	settled, err := of.With(scenarios.Scenario{}.Subject, "")
	o := pool.TrafficOptions(settled)
	population := o.Population // of the seed, which the command may rely on
	if b.setup.plan.explores() && !of.Listen {
		o, err = new(rig.Series).TestbedOptions(rig.Options{Target: of, BinDir: b.setup.o.BinDir})
	}
	o.Population = population
	o.Replicas = 1
	o.Follow, o.Params = true, true // the statements of a request tell its operation, and their values tell its data
	return o, err
}

// openRecording has ended, but its testbed still runs.
type openRecording struct {
	*pool.Recording
	logs string // their folder
}

// openRecordings wait for the set-up to choose among them.
type openRecordings []openRecording

// closeOthers leaves only the one whose logs are in a folder.
func (open *openRecordings) closeOthers(ctx context.Context, logs string) (err error) {
	var kept openRecordings
	for _, r := range *open {
		if r.logs == logs {
			kept = append(kept, r)
		} else {
			err = errors.Join(err, r.Close(ctx))
		}
	}
	*open = kept
	return err
}

// handOn gives the pool the testbed that is left, if it can serve the routes of the target file as that is now.
func (b recordingBeds) handOn(ctx context.Context, open *openRecordings, heard record.Recording) (err error) {
	routes := slices.Concat(heard.Kept, heard.Quiet)
	// A server that has answered the recording may remember its sessions. A replay would then work only there.
	wasServed := slices.ContainsFunc(routes, func(k *record.Kept) bool { return !k.OwnServer })
	next, wrong := b.options(target.WithTwins(b.setup.o.Target))
	for _, r := range *open {
		if wrong == nil && len(routes) > 0 && !wasServed && target.SameService(r.Testbed().Target, next.Target) {
			err = errors.Join(err, r.HandOn(ctx))
		} else {
			err = errors.Join(err, r.Close(ctx))
		}
	}
	*open = nil
	return err
}
