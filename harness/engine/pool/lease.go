package pool

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// State is how a probe has left a testbed.
type State int

// The states of a testbed.
const (
	Spoilt    State = iota // by an error, a pending job or a hung process; it is closed
	Changed                // by a finding, an open key or an edit; only a reload makes its data usable
	Rewound                // its data went back, although operations have new keys; that counts as a reload
	Struck                 // faults may have broken connections that the service has not noticed yet
	Recovered              // from faults: each server that they have struck has done its work since
	Working                // work of the last requests may still come
	Quiet                  // the next probe can begin at once
)

// LeaveNothing reports whether some doubts say nothing against a testbed: each is about the meaning of a place, or
// says that there was no step to hold.
func LeaveNothing(doubts []result.Question) bool {
	return !slices.ContainsFunc(doubts, func(q result.Question) bool { return q.Place == "" && q.Kind != result.NoSteps })
}

// Lease is a testbed while one probe has it. The probe must not close it.
type Lease struct {
	*testbed.Testbed
	Shared bool // it goes back to the pool, so the probe must leave it running
	Used   bool // by an earlier probe
	Struck bool // by the faults of one
	// Unsettled says that no request has shown since then that its processes work.
	Unsettled bool
	// Reloaded says that its processes have seen other data.
	Reloaded bool

	pool  *Pool
	bed   *bed             // nil if nothing was opened
	dir   string           // of the probe; "" while none has the testbed
	saved map[string]int64 // by the name of a log, its bytes from earlier probes; nil once the rest is saved
	ended bool
	began []*process.Process // of a reloaded testbed
}

func (l *Lease) open(ctx context.Context, n Needs) (err error) {
	o := l.pool.optionsFor(n)
	o.Postgres = l.pool.postgres
	var folder *tempdir.Folder
	if !n.Own || len(target.TypedFor(o.Target)) > 0 {
		if folder, err = tempdir.New("idemstorm-testbed-"); err != nil {
			return err
		}
		o.Dir, l.saved = folder.Path, map[string]int64{}
	}
	if !n.Own {
		o.Follow, o.Lazy = true, true
	}
	l.bed = &bed{options: o, folder: folder, state: Working}
	if n.FirstAlone {
		o.Replicas = 1
	}
	l.bed.Testbed, err = testbed.OpenRecorded(ctx, o, l.pool.route.recorded)
	l.Testbed = l.bed.Testbed
	if err == nil && !n.Own && !n.staysLoaded && l.pool.expectsReloads(o.Target) {
		l.bed.reloader, _ = testbed.NewReloader(ctx, l.Testbed) // without one, the next route gets a new testbed
	}
	return err
}

func (l *Lease) reuse(b *bed) {
	l.bed, l.Testbed = b, b.Testbed
	l.Used, l.Struck, l.Reloaded = true, b.struck, b.reloaded
	l.Unsettled, b.justStruck = b.state == Struck, false
	if l.Reloaded {
		l.began = b.processes()
	}
	l.markLogs()
}

// NoteFaults says that faults have struck the testbed, whatever its state will be.
func (l *Lease) NoteFaults() {
	if l != nil && l.bed != nil {
		l.bed.struck, l.bed.justStruck = true, true
	}
}

// End gives the testbed back, and saves its logs. Later calls do nothing.
func (l *Lease) End(ctx context.Context, state State) (err error) {
	if l == nil || l.ended {
		return nil
	}
	l.ended = true
	b := l.bed
	if l.Reloaded {
		b.reloaded = slices.ContainsFunc(b.processes(), func(p *process.Process) bool { return slices.Contains(l.began, p) })
	}
	if b != nil && l.Shared && ctx.Err() == nil && b.keep(state) {
		err = l.SaveLogs()
		l.pool.put(b)
		l.bed = nil
		return err
	}
	defer l.pool.put(nil)
	if b == nil {
		return nil
	}
	if b.Testbed != nil {
		err = b.Close(ctx)
	}
	if b.folder != nil {
		err = errors.Join(err, l.SaveLogs(), b.folder.Remove())
	}
	l.bed = nil
	return err
}

// keep notes how a probe has left the testbed, and reports whether another one can have it.
func (b *bed) keep(state State) bool {
	if state == Spoilt || b.Testbed == nil || !b.runs() || b.ReleasePaths() != nil {
		return false
	}
	if !b.reloader.Usable() {
		b.reloader = nil
	}
	if state == Rewound {
		b.reloaded, b.unproved = true, true
	}
	b.state, b.struck = state, b.struck || state == Struck || state == Recovered
	return state != Changed || b.reloader != nil
}

// Moved lets an error name the logs where the probe has them.
func (l *Lease) Moved(err error) error {
	if l == nil || l.bed == nil || l.bed.folder == nil {
		return err
	}
	return redact.Reword(err, strings.NewReplacer(l.bed.folder.Path, l.dir).Replace)
}

func (l *Lease) logs() (paths []string) {
	entries, _ := os.ReadDir(l.bed.folder.Path) // it was made for the testbed
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".log" {
			paths = append(paths, filepath.Join(l.bed.folder.Path, e.Name()))
		}
	}
	return paths
}

func (l *Lease) markLogs() {
	l.saved = map[string]int64{}
	for _, path := range l.logs() {
		if info, err := os.Stat(path); err == nil {
			l.saved[filepath.Base(path)] = info.Size()
		}
	}
}

// SaveLogs writes what the service has logged during the lease into the folder of the probe. Only the first call does.
func (l *Lease) SaveLogs() error {
	if l == nil || l.bed == nil || l.saved == nil || l.dir == "" {
		return nil
	}
	of := l.bed.options.Target
	if len(target.TypedFor(of)) == 0 {
		return l.copyLogs(l.dir)
	}
	private, err := os.MkdirTemp(l.bed.folder.Path, "") // the test may be killed before the probe redacts them
	if err != nil {
		return err
	}
	if l.Testbed != nil {
		of = l.Target // it may serve another route by now
	}
	return errors.Join(l.copyLogs(private), redact.CopyLogs(of.Redactor(), private, l.dir), os.RemoveAll(private))
}

func (l *Lease) copyLogs(to string) (err error) {
	for _, path := range l.logs() {
		name := filepath.Base(path)
		if failed := copyFrom(path, l.saved[name], filepath.Join(to, name)); failed != nil {
			err = errors.Join(err, fmt.Errorf("save %s: %w", name, failed))
		}
	}
	l.saved = nil
	return err
}

func copyFrom(path string, offset int64, to string) error {
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	defer from.Close()
	info, err := from.Stat()
	if err != nil {
		return err
	}
	file, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, io.NewSectionReader(from, offset, max(0, info.Size()-offset)))
	return errors.Join(err, file.Close())
}
