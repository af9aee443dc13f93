package service

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
)

// ExplainExtraRows finds out why the evidence shows too many rows for a single request under a key. A wrong query does
// so however the service runs. If the rows have different ids, and a service with one process of each kind leaves the
// right number, then the service has executed the request several times: Doubled gets the rows, and the result is true.
func (r *Client) ExplainExtraRows(ctx context.Context, e *target.Endpoint, key string) (doubled bool, err error) {
	if r.Doubled != nil {
		return true, nil
	}
	source := r.Sources()[0]
	ids, err := r.RowsOfKey(ctx, e, key)
	spare, each := r.spareProcesses(), r.Target.ExecutionsPerRequest(source, e)
	if err != nil || len(ids) <= each || len(spare) == 0 {
		return false, err
	}
	err = r.operations.Keeper().Without(ctx, spare, func() (err error) {
		doubled, err = r.executesOnce(ctx, e, source, each)
		return err
	})
	if doubled {
		r.Doubled = ids
	}
	return doubled, err
}

// executesOnce reports whether new requests leave the usual number of rows.
func (r *Client) executesOnce(ctx context.Context, e *target.Endpoint, source string, each int) (bool, error) {
	const requests = 2
	for range requests {
		user := r.Bed.Accounts.Users[0]
		again, err := r.NewKeyAt(ctx, e, user)
		if err == nil {
			_, err = r.Ask(ctx, r.Bed.URLs()[0], e, target.Usual, user, again)
		}
		if err != nil {
			return false, err
		}
		if counts, _, err := r.CountExecutions(ctx, e, again, true); err != nil || counts[source] != each {
			return false, err
		}
	}
	return true, nil
}

// spareProcesses are all but the first process of the server and of each companion.
func (r *Client) spareProcesses() (numbers []int) {
	for _, server := range r.Bed.Replicas {
		if server.Number > 1 {
			numbers = append(numbers, server.Number)
		}
	}
	for i, companion := range r.Bed.Companions {
		if companion.Number > 1 {
			numbers = append(numbers, -1-i)
		}
	}
	return numbers
}

func ownersOfKey(e *target.Endpoint, key string) Owners {
	first := Requester{Key: key, User: 1, Route: e.Name()}
	return Owners{key: {first}, target.Token(key): {first}}
}

// RowsOfKey lists the different ids that the first source shows for a key of the first user.
func (r *Client) RowsOfKey(ctx context.Context, e *target.Endpoint, key string) (ids []string, err error) {
	source, own := r.Sources()[0], ownersOfKey(e, key)
	list, err := r.ReadSource(ctx, source, own)
	for _, row := range own.FindOwners(list, r.Scope, r.RowsIn(source)) {
		ids = schedule.AddNew(ids, row.ID)
	}
	return ids, err
}
