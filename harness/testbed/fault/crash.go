package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// LossMargin is how much longer than its lag a fault may take between its two notes: it also waits for the standby and stops a process. If it took
// longer, the run proves nothing about losses, and the verdict says so.
const LossMargin = 2 * time.Second

// Notes about a crash that may lose acknowledged commits. The checks read them. Their text is the fault's kind.
const (
	noteSafe   = "commits-safe"   // every commit acknowledged until now survives the crash that follows
	noteStruck = "commits-struck" // the server is about to be killed
)

// LossWindow returns how long before the kill a commit may have been acknowledged and still be lost. ok is false for a fault that loses nothing.
func (s Spec) LossWindow(standby postgres.Replication) (window time.Duration, ok bool) {
	switch {
	case s.Kind == crashUnsynced.Name, s.Kind == failover.Name && standby == postgres.Asynchronous:
		return s.Lag + LossMargin, true
	}
	return 0, false
}

// checkLag is the Check of kinds with a lag. The rest of the fault's time is the outage.
func checkLag(s Spec) error {
	if s.Lag < 0 || s.Lag >= s.For {
		return fmt.Errorf("lag: %v is not between 0 and the fault's time, %v", s.Lag, s.For)
	}
	return nil
}

// crashInjector weakens the durability of commits, waits for lag, and kills the database server, so that the latest commits are lost.
type crashInjector struct {
	kind    string
	lag     time.Duration
	system  System
	weaken  func(context.Context) error // from here on, commits may be lost
	restart func(context.Context) error // provides a database server again after the kill
	restore func(context.Context) error // undoes weaken when there was no kill
	killed  bool
}

// Inject implements Injector. Every commit that the kill can lose was acknowledged between its two notes.
func (c *crashInjector) Inject(ctx context.Context) error {
	c.system.Note(history.Note{Kind: noteSafe, Text: c.kind})
	if err := c.weaken(ctx); err != nil {
		return err
	}
	if err := wait(ctx, time.Now(), c.lag); err != nil {
		return err
	}
	c.system.Note(history.Note{Kind: noteStruck, Text: c.kind})
	err := c.system.Postgres.Kill()
	c.killed = !errors.Is(err, postgres.ErrNotRunning)
	return err
}

// Heal implements Injector.
func (c *crashInjector) Heal(ctx context.Context) error {
	if !c.killed {
		return c.restore(ctx)
	}
	return c.restart(ctx)
}

// Hits implements Injector: 1 if the server was killed.
func (c *crashInjector) Hits() int64 {
	if c.killed {
		return 1
	}
	return 0
}
