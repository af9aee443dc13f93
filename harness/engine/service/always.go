package service

import (
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
)

// ReadAlwaysAtStart runs the queries that must never return a row, before the first request.
func ReadAlwaysAtStart(ctx context.Context, dsn string, t target.Target) ([]evidence.AlwaysRows, error) {
	list, err := evidence.ReadAlways(ctx, dsn, t.AlwaysQueries())
	if evidence.TableMissing(err) && !t.HasSchema() { // the first request may create it
		return make([]evidence.AlwaysRows, len(t.AlwaysQueries())), nil
	}
	if err != nil {
		return nil, SourceError(t, "", err)
	}
	for _, q := range list {
		if q.Count > 0 && !t.Running() {
			return nil, fmt.Errorf("%w: %s: always.%s: returns a row before the first request: %s; correct the query, so that it returns only what must never be there",
				ErrTargetFile, t.File(), q.Name, q.First())
		}
	}
	return list, nil
}
