package otherstore

import (
	"cmp"
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// Translate returns a controller as that of a proxy to this server.
func (s *Store) Translate(c step.Controller) turnwire.Controller {
	return step.TranslateTurns(c, s.describe, s.result)
}

// describe lets two requests commute only if both read.
func (s *Store) describe(r *turnwire.Request) *step.Step {
	in := " in " + s.spec.Name
	described := &step.Step{
		Store: schedule.Other, Conn: r.Conn, Setup: r.Setup, Writes: !r.Reads && !r.Setup,
		Text: cmp.Or(r.Form, "a request") + in, Full: cmp.Or(r.Text, "a request") + in, Form: r.Form, Brief: r.Form,
		Asks: s.spec.Name + r.Text, Footprint: s.footprint(!r.Reads), Upsert: r.Upsert, Wait: step.Wait{Unseen: true},
		Analysis: func(context.Context, *step.Step) { s.remember(r) },
	}
	if s.CompleteStep != nil {
		s.CompleteStep(described)
	}
	return described
}

func (s *Store) footprint(writes bool) schedule.Footprint {
	return step.Touching("store "+s.spec.Name, writes)
}

func (s *Store) expiring(r *turnwire.Request) step.Expiring {
	key, lives := r.Key, r.Lives
	return step.Expiring{
		Key: key, Lives: lives, Touches: s.footprint(true),
		Drop: func(ctx context.Context) string { return turnwire.Expire(ctx, s.spec.Addr, key, lives) },
	}
}

// keptKeys is how many keys of memcached are remembered, to let them expire after a fault.
const keptKeys = 100

func (s *Store) remember(r *turnwire.Request) {
	if r.Lives > step.Brief {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.written = append(s.written[max(0, len(s.written)-keptKeys):], s.expiring(r))
	}
}

// result claims no write, since answers are not understood well enough for that.
func (s *Store) result(r *turnwire.Request, _ *step.Step, a step.Turn) step.Outcome {
	meaning := turnwire.Read(a.Reply)
	out := step.Outcome{End: a.End, Brief: meaning.Form, After: durable.Committed, None: meaning.Text == "NOT_STORED"}
	if meaning.Text != "" {
		out.Tags = []string{meaning.Text}
	}
	if r.Lives > step.Brief && meaning.Text == "STORED" {
		out.Expiring = func(_ context.Context, within time.Duration, _ string) ([]step.Expiring, error) {
			if r.Lives > within {
				return nil, nil
			}
			return []step.Expiring{s.expiring(r)}, nil
		}
	}
	if s.CompleteOutcome != nil {
		s.CompleteOutcome(&out)
	}
	return out
}
