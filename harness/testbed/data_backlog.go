package testbed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/change/capture"
)

const (
	oldWorkRests  = 1500 * time.Millisecond // longer than the pause of most workers that poll
	oldWorkWithin = 15 * time.Second
)

// finishOldWork lets the service do what was waiting in copied data, such as the rows of an outbox, before the first
// request. A row that changes again and again, as a heartbeat does, is no such work.
func (b *Testbed) finishOldWork(ctx context.Context) (err error) {
	if len(b.Target.Data) == 0 {
		return nil
	}
	b.endDownloads() // that work has real data
	recorder, err := capture.Open(ctx, &b.attached, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, recorder.Remove(ctx), recorder.Close(ctx)) }()
	seen, rest := map[[2]string]bool{}, max(oldWorkRests, b.Target.Effects())
	began := time.Now()
	for last := began; time.Since(last) < rest; {
		select {
		case <-time.After(oldWorkRests / 5):
		case <-ctx.Done():
			return ctx.Err()
		}
		changes, err := recorder.Read(ctx)
		if err != nil {
			return err
		}
		for _, c := range changes {
			if row := [2]string{c.Table, c.Row}; !seen[row] || c.Row == "" {
				seen[row], last = true, time.Now()
			}
		}
		if last.Sub(began) > oldWorkWithin {
			warn(ctx, fmt.Sprintf("the service still changes %s %v after its start; if work was waiting in your data, let it finish there first",
				changes[0].Table, oldWorkWithin))
			break
		}
	}
	return nil
}
