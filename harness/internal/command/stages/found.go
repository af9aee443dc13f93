package stages

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// mostAdditions bounds how often a test begins again for a store or a provider. A service may dial them one by one.
const mostAdditions = 8

// lack is a store or a provider that the service uses, and without which the test was planned.
type lack struct {
	does     string // what the service was seen to do
	fix      verdict.Fix
	password string // for the variable of that line; "" for none
	fatal    error  // no line helps
}

func lacksOf(t target.Target) (lacks []lack) {
	for _, found := range t.FoundStores() {
		lacks = append(lacks, lack{does: fmt.Sprintf("connects to %s at %s", found.Title, found.Addr), fix: verdict.Fix{Field: "stores", Value: found.Entry()}})
	}
	if own, err := userdata.LoginsOf(t).Instead(); err != nil {
		lacks = append(lacks, lack{fatal: fmt.Errorf("%s: %w", t.File(), err)})
	} else if own.Addr != "" {
		lacks = append(lacks, ownDatabase(own.URL()))
	}
	if title, entry := t.FoundProvider(); title != "" {
		lacks = append(lacks, lack{does: "calls " + title, fix: verdict.Fix{Field: "calls", Value: entry}})
	}
	if habit.Own[mailbox.Clients](t).NeedsNoLogin(t.Mail) {
		lacks = append(lacks, lack{does: "hangs up when the mail server offers a log-in", fix: verdict.Fix{Field: "mail", Value: "{login: false}"}})
	}
	return lacks
}

// devPassword is the variable for the password that the service has sent. Those of --data have other names.
const devPassword = "IDEMSTORM_DEV_PASSWORD"

// ownDatabase is the lack of the database that data: dev has not found in the settings.
func ownDatabase(u url.URL) lack {
	l := lack{does: "logs in to a database that dev has not copied"}
	l.password, _ = u.User.Password()
	if l.password != "" {
		u.User = url.User(u.User.Username())
	}
	entry := u.String()
	if l.password != "" {
		entry = strings.Replace(entry, "@", ":${"+devPassword+"}@", 1)
		l.password = strings.TrimPrefix(url.UserPassword("", l.password).String(), ":")
	}
	l.fix = verdict.Fix{Field: "data", Value: strconv.Quote(entry), List: true}
	return l
}

func (t *Test) lacksSomething() bool { return len(lacksOf(t.o.Target)) > 0 || t.repairs.Load() != nil }

// beginsAgain reports whether the results of this round will be replaced.
func (t *Test) beginsAgain() bool { return t.lacksSomething() || t.doubting.Load() != nil }

// untilLack ends a context when the test must begin again. It leaves the service a moment to dial its other stores.
func (t *Test) untilLack(ctx context.Context) (_ context.Context, stop func()) {
	const lookEvery = 250 * time.Millisecond
	ctx, cancel := context.WithCancel(ctx)
	var looking sync.WaitGroup
	looking.Go(func() {
		defer cancel()
		for lacks := false; ctx.Err() == nil && !lacks; {
			lacks = t.beginsAgain() && !t.finishesCheck()
			select {
			case <-ctx.Done():
			case <-time.After(lookEvery):
			}
		}
	})
	return ctx, func() {
		cancel()
		looking.Wait()
	}
}

// addLacks writes what the target file lacks into it, and plans the test again.
func (t *Test) addLacks() error {
	inPlace := t.finished.inPlace != nil && t.lacksOnlyLines()
	if err := t.addRepairs(); err != nil {
		return err
	}
	for _, l := range lacksOf(t.o.Target) {
		if l.fatal != nil {
			return l.fatal
		}
		if t.additions == mostAdditions {
			return fmt.Errorf("%s: the service %s, after %d other stores; write them all under stores", t.o.File, l.does, mostAdditions)
		}
		if l.password != "" {
			if err := os.Setenv(devPassword, l.password); err != nil {
				return err
			}
		}
		if err := preflight.Declare(t.o.File, l.fix); err != nil {
			return fmt.Errorf("the service %s, so its target file needs %s: %w", l.does, l.fix.Line(), err)
		}
		t.tellWritten("The service "+l.does+".", l.fix.Line())
	}
	written, err := t.route.load(t.o.File)
	if err != nil {
		return err
	}
	if !slices.Equal(written.LoadHosts(), t.o.Target.LoadHosts()) {
		return fmt.Errorf("%s: its hosts have changed while the test ran; run the test again", t.o.File)
	}
	written.Start.Downloads = t.o.Target.Start.Downloads // a flag may have set it
	if t.route.recorded() != nil {
		t.route.parent.files.note(t.o.Target, written)
	}
	habit.PassPort(t.o.Target, written)
	t.additions++
	if inPlace && t.lacksOnlyLines() { // the service may have dialled another store meanwhile
		return t.planInPlace(written)
	}
	t.o.Target, t.finished.inPlace = written, nil
	return t.plan()
}

// noteRepairs takes the repairs with which the first request gets through. A refusal counts as chance only once.
func (t *Test) noteRepairs(repairs []preflight.Repair) {
	writesNothing := len(repairs) == 1 && repairs[0].WritesNothing()
	if writesNothing && t.retried.Swap(true) {
		return
	}
	if t.additions < mostAdditions {
		t.repairs.Store(&repairs)
	}
}

func (t *Test) addRepairs() error {
	repairs := t.repairs.Swap(nil)
	if repairs == nil {
		return nil
	}
	told := ""
	for _, r := range *repairs {
		if err := r.Write(t.o.File); err != nil {
			return err
		}
		if r.Why+r.Line != told { // two setup requests may have one path
			t.tellWritten(r.Why, r.Line)
		}
		told = r.Why + r.Line
	}
	return nil
}

func (t *Test) tellWritten(why, line string) {
	if line != "" {
		why += fmt.Sprintf(" Wrote %s into %s.", line, t.o.File)
	}
	if t.o.Tell != nil && (t.route == nil || t.route.file == t.o.File) {
		t.o.Tell(service.Redact(t.o.Target, why))
	}
}

// saveWait writes the wait for late work that the test has measured into the target file. Later tests need not measure
// it, and the commands that repeat a stage wait as long.
func (t *Test) saveWait() {
	wait := t.known.Snapshot().Waits.Effects
	if wait == 0 || t.o.File == "" {
		return
	}
	fix, why := verdict.Fix{Field: "effects_within", Value: wait.String()}, "The service works on after its "+t.o.Target.Words().Answer+"."
	before := sourceOf(t.o)
	if preflight.Declare(t.o.File, fix) == nil {
		if before.Rest == t.source.Rest { // the test has run as the file says now
			t.source.Rest = sourceOf(t.o).Rest
		}
		t.tellWritten(why, fix.Line())
	} else if t.o.Tell != nil { // this test has waited all the same
		t.o.Tell(fmt.Sprintf("%s Add %s to %s, which could not be changed.", why, fix.Line(), t.o.File))
	}
}
