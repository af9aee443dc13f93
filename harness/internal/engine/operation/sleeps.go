package operation

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// This file decides when the sleeps of a service are short.

// Sleep is a plain sleep of the project's own code, for which each execution waits once.
type Sleep struct {
	Site      string
	Lasts     time.Duration
	InRequest bool // otherwise it is in a job
}

func (s Sleep) String() string { return fmt.Sprintf("%v at %s", s.Lasts, s.Site) }

// Sleeps are those of one execution, in their order.
type Sleeps []Sleep

func (all Sleeps) String() string {
	var texts []string
	for _, s := range all {
		texts = append(texts, s.String())
	}
	return strings.Join(texts, " and ")
}

// Assumption is what a pass rests on if they were shortened.
func (all Sleeps) Assumption() string {
	return "the length of a sleep matters only in a race. Other trials shortened " + all.String() + "; --thorough does not"
}

// Unconfirmed says that something has failed only while they were short.
func (all Sleeps) Unconfirmed(what string) string {
	return what + " failed once, but not when it ran again with the whole sleep of " + all.String() + ". --thorough shortens no sleep"
}

func (all Sleeps) total() (d time.Duration) {
	for _, s := range all {
		d += s.Lasts
	}
	return d
}

func (all Sleeps) sites() (sites []string) {
	for _, s := range all {
		sites = append(sites, s.Site)
	}
	return sites
}

// speed is what a runner knows of the sleeps on its testbed.
type speed struct {
	taken         sleeps.Mark // when it got the testbed
	staysReal     bool        // see AtRealSpeed
	sleepsChecked bool        // see MeasureSleeps
}

func (r *Runner) preloads() *sleeps.Preloads { return testbed.Preloads(r.bed) }

func (r *Runner) shortens() bool { return len(r.waits.Sleeps) > 0 }

// needsRealSpeed is false for controls, since MeasureSleeps has shown that they do the same at each speed.
func (r *Runner) needsRealSpeed(p Purpose) bool { return (r.staysReal || r.onNew) && !p.isControl() }

// setSpeed precedes each operation, so it does not matter how an earlier runner has left the testbed.
func (r *Runner) setSpeed(p Purpose) error {
	if !r.shortens() {
		return r.preloads().Shorten(nil)
	}
	short, asleep := r.waits.Sleeps, time.Duration(0)
	if r.needsRealSpeed(p) {
		short, asleep = nil, short.total()
	}
	if r.stage != nil {
		explore.ExpectSleeps(r.stage, asleep)
	}
	return r.preloads().Shorten(short.sites())
}

// AtRealSpeed gives the sleeps of some trials their real time.
func (r *Runner) AtRealSpeed(trials func()) {
	r.staysReal = true
	defer func() { r.staysReal = false }()
	trials()
}

// WatchSleeps precedes the attempts of such a trial. Its result returns shortly before a sleep of the first attempt
// ends, or when that sleep should have begun long ago.
func (r *Runner) WatchSleeps() func(context.Context, Sleep) {
	mark := r.preloads().Mark()
	until := time.Now().Add(r.waits.Sleeps.total() + latest)
	return func(ctx context.Context, s Sleep) {
		for time.Now().Before(until) && service.Pause(ctx, service.SampleEvery) == nil {
			if seen := r.preloads().Since(mark).At(s.Site); len(seen) > 0 {
				most := seen[0].Lasts - min(seen[0].Lasts/10, service.Promptly)
				_ = service.Pause(ctx, min(most, time.Until(seen[0].At.Add(most)))) // the caller asks ctx
				return
			}
		}
	}
}
