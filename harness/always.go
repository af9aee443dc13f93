package harness

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// checkAlways runs the queries that must never return a row before the first request. In a database of our own, a row means that the query is wrong.
// The database of a running service may hold rows of earlier days: then the query is not judged.
func (r *run) checkAlways(ctx context.Context) (err error) {
	r.live.Always, err = readAlwaysAtStart(ctx, r.bed.EvidenceDSN(), r.Target)
	return err
}

func readAlwaysAtStart(ctx context.Context, dsn string, t target.Target) ([]evidence.AlwaysRows, error) {
	list, err := evidence.ReadAlways(ctx, dsn, t.AlwaysQueries())
	if evidence.TableMissing(err) && !t.HasSchema() { // the first request may create it
		return make([]evidence.AlwaysRows, len(t.AlwaysQueries())), nil
	}
	if err != nil {
		return nil, sourceError(t, "", err)
	}
	for _, q := range list {
		if q.Count > 0 && !t.Running() {
			return nil, fmt.Errorf("%w: %s: always.%s: returns a row before the first request: %s; correct the query, so that it returns only what must never be there",
				ErrTargetFile, t.File(), q.Name, q.First())
		}
	}
	return list, nil
}

// sourceError says whether the target file or the way to its database is wrong.
func sourceError(t target.Target, field string, err error) error {
	kind := testbed.ErrUnreachable
	if errors.Is(err, evidence.ErrQuery) {
		kind = ErrTargetFile
	}
	return fmt.Errorf("%w: %s: %s%w", kind, t.File(), field, err)
}
