package confirm

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// needsNewProcesses reports whether checks have failed only on processes that remember earlier operations, or whose
// sleeps are short. If so, the next trial gets new ones after its rewind, and the real speed.
func (c *Findings) needsNewProcesses(ctx context.Context, f Finding) (bool, error) {
	if !c.trials.Conditions().Rewinds && !c.shortens() {
		return false, nil
	}
	onNew := c.onNew || c.trials.Conditions().Restarts && !c.shortens()
	c.onNew, c.restartEach = false, false
	if ctx.Err() == nil {
		c.awaited = ""
	}
	var checks []string
	for _, v := range f.Violated {
		if !c.Counts(v) {
			checks = schedule.AddNew(checks, v.Invariant)
			c.awaited = cmp.Or(c.awaited, v.Sentence)
		}
	}
	if len(checks) == 0 {
		return false, nil
	}
	c.unproved = schedule.AddNew(c.unproved, checks...)
	noStart, err := c.trials.VerifyRestart(ctx)
	if err != nil {
		return false, err
	}
	if onNew || noStart && !c.shortens() {
		c.awaited = ""
		c.trials.Proved(ctx, checks)
		c.proved = append(c.proved, checks...)
		c.unproved = slices.DeleteFunc(c.unproved, func(check string) bool { return slices.Contains(checks, check) })
		return false, nil
	}
	c.onNew, c.restartEach = true, !noStart && !f.ByChance
	c.trials.RestartNext(!noStart)
	return true, nil
}

// NeedsNewProcesses reports whether the open trial would have to run again on new processes, if it failed a check.
func (c *Findings) NeedsNewProcesses(check string) bool {
	return c.trials.MayRestart() && !c.onNew && !c.trials.Conditions().Restarts && !c.Counts(schedule.Violation{Invariant: check})
}

// UseNewProcesses gives new processes to the next trial, so that its finding counts at once. That pays before a long wait.
func (c *Findings) UseNewProcesses() { c.onNew, c.restartEach = true, true }

// OnNewProcesses reports whether the trial that runs needs the real speed, and processes that their whole command starts.
func (c *Findings) OnNewProcesses() bool { return c.onNew }

// RestartsEachTrial reports whether each trial needs new processes, until Confirm gets the next finding.
func (c *Findings) RestartsEachTrial() bool { return c.restartEach }

func (c *Findings) shortens() bool { return len(c.trials.Conditions().Sleeps) > 0 }

// Counts reports whether a violation needs no further trial on new processes.
func (c *Findings) Counts(v schedule.Violation) bool {
	return !c.trials.Conditions().Rewinds && !c.shortens() || slices.Contains(c.proved, v.Invariant)
}

// ConfirmsOnNewProcesses reports whether Confirm replaces the processes after each failed check.
func (c *Findings) ConfirmsOnNewProcesses() bool { return c.trials.Conditions().Rewinds }

// TakeAsProved takes checks whose failure another runner of the same stage has confirmed.
func (c *Findings) TakeAsProved(checks []string) { c.proved = schedule.AddNew(c.proved, checks...) }

// Unproved lists the checks whose failure has not come again.
func (c *Findings) Unproved() []string { return slices.Clone(c.unproved) }

// AskAboutUnproved keeps a result from passing whose finding was taken back.
func (c *Findings) AskAboutUnproved() []verdict.Question {
	if len(c.unproved) == 0 {
		return nil
	}
	checks := strings.Join(c.unproved, ", ")
	if c.awaited != "" {
		text := c.awaited + " The test ended before it could confirm that; run it again"
		return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: text}}
	}
	if c.shortens() {
		return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: c.trials.Conditions().Sleeps.Unconfirmed(checks)}}
	}
	return []verdict.Question{{Kind: verdict.Unconfirmed, Owner: checks, Text: checks + " failed after the data were put back, " +
		"but new processes did not confirm that. If the service keeps a cache in memory, write rewind: processes"}}
}
