package joblib

import (
	"context"
	"maps"
	"slices"
)

// Inherit takes over the jobs of a recorded state, before the service starts. A request may look them up, but they are
// not its work: so they are postponed, and left out of the counts. It returns the names of the libraries whose jobs it
// has removed, because they cannot be postponed.
func (t *Tracker) Inherit(ctx context.Context) (cleared []string, _ error) {
	if t == nil {
		return nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	inherited := map[string]queue{}
	for _, l := range t.libraries {
		for _, s := range t.stores(l.Store) {
			defer s.EndScripts(ctx)
			uses, err := findIn(ctx, s, &l)
			if err != nil {
				return nil, err
			}
			for _, u := range uses {
				removed, err := u.setAside(ctx, s)
				if err != nil {
					return nil, err
				}
				if removed {
					cleared = append(cleared, l.Name)
				}
				maps.Copy(inherited, t.count(ctx, u))
			}
		}
	}
	t.inherited = inherited
	return slices.Compact(cleared), nil
}

func (u Use) setAside(ctx context.Context, s Scripter) (removed bool, _ error) {
	if u.Postpone == "" {
		return u.runIn(ctx, s, "clear", u.Clear)
	}
	if _, err := u.runIn(ctx, s, "release", u.Release); err != nil { // their workers are gone
		return false, err
	}
	_, err := u.runIn(ctx, s, "postpone", u.Postpone)
	return false, err
}

// without takes the inherited jobs out of the numbers of a queue.
func (q queue) without(inherited queue) queue {
	q.failed = max(0, q.failed-inherited.failed)
	q.later -= inherited.later // it is negative if a request has removed one
	return q
}

// Unfinished counts the jobs of all libraries that wait or run. It changes nothing.
func Unfinished(ctx context.Context, t *Tracker) (n int, _ error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.libraries {
		for _, s := range t.stores(l.Store) {
			uses, err := findIn(ctx, s, &l)
			if err != nil {
				return 0, err
			}
			for _, u := range uses {
				for _, q := range t.count(ctx, u) {
					n += q.waiting + q.running
				}
			}
		}
	}
	return n, nil
}
