package confirm

import (
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Shortcuts are what the test does to a service to save time. They may pass a trial, but never fail it.
type Shortcuts struct {
	Rewound    bool         // the data go back, which a process may not notice
	Reloaded   bool         // the processes have seen the data of another route or stage
	NoLauncher bool         // a process runs without the launcher of its command
	Sleeps     speed.Sleeps // are shortened

	// Twinned names the workers that run with a guessed second process. That saves no time, but may not fail a trial either.
	Twinned []string
	// DirectRetries says that the server for retries lacks its launcher, and that the first server could take them.
	DirectRetries bool
}

// OldData reports whether a process may remember data that are gone.
func (s Shortcuts) OldData() bool { return s.Rewound || s.Reloaded }

// Any reports whether a shortcut is taken.
func (s Shortcuts) Any() bool { return s.OldData() || s.NoLauncher || len(s.Sleeps) > 0 }

// Replay says how a trial runs again. Each kind has the real speed, a control before it, and the launcher of the first server.
type Replay int32

// The kinds of replays. Only retries at a server without its launcher need more than one.
const (
	NoReplay      Replay = iota
	AtFirstServer        // which also gets the retries. That shows most findings, and needs no start
	AsBefore
	WithLaunchers // for all servers, since only a retry at another process has shown the finding
)

// Replay is that of the trial that runs.
func (c *Findings) Replay() Replay { return Replay(c.replay.Load()) }

func (c *Findings) setReplay(ctx context.Context, r Replay) {
	c.replay.Store(int32(r))
	c.trials.UseLaunchers(ctx, r != NoReplay)
}

// nextReplay takes the finding of a trial while shortcuts are in use. differs says that a place must differ once more.
func (c *Findings) nextReplay(ctx context.Context, f Finding) (next Replay, differs bool) {
	doubtful := slices.DeleteFunc(slices.Clone(f.Violated), c.Counts)
	isOther := func(v schedule.Violation) bool { return !c.awaited.Breaks(v.Invariant) }
	was := c.Replay()
	if was == AtFirstServer && (len(doubtful) == 0 || slices.ContainsFunc(doubtful, isOther)) {
		return AsBefore, false
	}
	if was == WithLaunchers && len(doubtful) == 0 && len(c.awaited.Violated) > 0 && ctx.Err() == nil {
		c.blameShortcut(ctx)
	}
	differs = c.differsFirst(f)
	if len(doubtful) == 0 {
		if ctx.Err() == nil {
			c.awaited.Violated = nil
		}
		return NoReplay, differs
	}
	c.awaited.Violated = doubtful
	c.unproved = schedule.AddViolations(c.unproved, doubtful...)
	hadTwins := c.MayRestOnTwins(doubtful...)
	if hadTwins {
		c.ofTwins = schedule.AddViolations(c.ofTwins, doubtful...)
		c.retireTwins()
	}
	direct := c.trials.Shortcuts().DirectRetries
	switch {
	case was == NoReplay && direct:
		return AtFirstServer, differs
	case was == NoReplay:
		return AsBefore, differs
	case differs, hadTwins:
		return was, differs
	case was == AsBefore && direct:
		return WithLaunchers, differs
	}
	for _, v := range doubtful {
		c.proved = append(c.proved, v.Invariant)
	}
	c.settleAwaited()
	return NoReplay, false
}

// blameShortcut takes back a finding that has come twice without a launcher, and never with one.
func (c *Findings) blameShortcut(ctx context.Context) {
	c.suspects, c.confirmed = nil, nil
	c.settleAwaited()
	c.trials.KeepLaunchers(ctx)
}

func (c *Findings) settleAwaited() {
	c.unproved = slices.DeleteFunc(c.unproved, func(v schedule.Violation) bool { return c.awaited.Breaks(v.Invariant) })
	c.awaited.Violated = nil
}

// NeedsReplay reports whether the open trial would have to run again, if it failed a check.
func (c *Findings) NeedsReplay(check string) bool {
	return c.Replay() == NoReplay && !c.Counts(schedule.Violation{Invariant: check})
}

// DropShortcuts lets the finding of the next trial count at once. That pays before a long wait.
func (c *Findings) DropShortcuts(ctx context.Context) {
	c.retireTwins()
	c.setReplay(ctx, WithLaunchers)
}

// Counts reports whether a violation needs no replay. Rows that break a rule and stay can show only once.
func (c *Findings) Counts(v schedule.Violation) bool {
	s := c.trials.Shortcuts()
	switch {
	case slices.Contains(c.proved, v.Invariant):
		return true
	case c.MayRestOnTwins(v), v.Lasting && len(c.twinned) > 0 && slices.Contains(c.Unproved(), v.Invariant):
		return false
	case v.Lasting && !s.Rewound && len(s.Sleeps) == 0:
		return true
	}
	return !s.Any() && c.Replay() == NoReplay && !slices.Contains(c.Unproved(), v.Invariant)
}

// TakeAsProved takes checks whose failure another runner of the route has confirmed.
func (c *Findings) TakeAsProved(checks []string) { c.proved = schedule.AddNew(c.proved, checks...) }

// Unproved lists the checks whose failure has not come again.
func (c *Findings) Unproved() (checks []string) {
	for _, v := range c.unproved {
		checks = schedule.AddNew(checks, v.Invariant)
	}
	return checks
}

// AskAboutUnproved keeps a result from passing whose finding was taken back.
func (c *Findings) AskAboutUnproved() []result.Question {
	if len(c.unproved) == 0 {
		return nil
	}
	seen, shortcuts := c.unproved, c.trials.Shortcuts()
	shortcuts.Twinned = nil
	isProved := func(v schedule.Violation) bool { return !slices.Contains(c.Unproved(), v.Invariant) }
	if ofTwins := slices.DeleteFunc(slices.Clone(c.ofTwins), isProved); len(ofTwins) > 0 {
		seen, shortcuts.Twinned = ofTwins, c.twinned
	}
	return []result.Question{Ask(seen, shortcuts, len(c.awaited.Violated) > 0)}
}

// AfterChange returns what a failure leaves if its stage has run again with another target, and has ended with an exit
// code. text says what has changed.
func AfterChange(exit int, text string) []result.Question {
	if exit == verdict.ExitViolated {
		return nil
	}
	return []result.Question{{Kind: result.Unconfirmed, Text: text}}
}

// Ask is the question about violations that a replay has not shown again. cutOff says that the replay has not ended.
func Ask(seen []schedule.Violation, s Shortcuts, cutOff bool) result.Question {
	var checks []string
	for _, v := range seen {
		checks = schedule.AddNew(checks, v.Invariant)
	}
	q := result.Question{Kind: result.Unconfirmed, Owner: strings.Join(checks, ", "), Example: seen[0].Sentence}
	q.Text = q.Owner + " failed once, but not when the same was tried again. The fault may be rare"
	if len(checks) == 1 && !result.MayFail(seen...) {
		q.WouldWarn = q.Owner
	}
	switch {
	case cutOff:
		q.Text, q.Example = seen[0].Sentence+" The test ended before it could confirm that; run it again", ""
	case len(s.Twinned) > 0:
		return result.AskAboutTwins(s.Twinned, seen[0])
	case len(s.Sleeps) > 0:
		q.Text = s.Sleeps.Unconfirmed(q.Owner)
	case s.OldData():
		q.Text += ". If the service keeps a cache in memory, write rewind: processes"
	}
	return q
}
