package bystander

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
)

// The client of a Bystander does not wait for jobs. So a worker may take and finish those of earlier requests while a
// later one is open.

func (b *Bystander) noteEarlierJobs(ctx context.Context) {
	b.jobs.Find(ctx)
	b.earlier = joblib.CountsOf(ctx, b.jobs)
}

// WithoutEarlierJobs drops the records of job libraries, if jobs were due at Begin, and none was added since.
func (b *Bystander) WithoutEarlierJobs(ctx context.Context, changes []effect.Change) []effect.Change {
	if b.earlier.Due == 0 || joblib.CountsOf(ctx, b.jobs).Exceed(b.earlier) {
		return changes
	}
	return effect.WithoutJobProgress(observe.RecordsOf(b.jobs.Uses()), changes)
}
