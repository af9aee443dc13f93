package exploration

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
)

// keyRows shows the changes in a store of keys as rows, for requests that are compared with their serial orders. Keys that
// expire are left out, and so are new keys whose names differ from one schedule to the next.
type keyRows struct {
	recorder *capture.Recorder
	created  map[string]int // how many schedules have created a key
}

func (x *Exploration) openKeyRows(ctx context.Context) (err error) {
	var kept *store.Named
	for _, n := range x.bed.Attached().All() {
		if n.Driver.Keys {
			kept = n
		}
	}
	if !x.observer.Active() && (kept != nil || len(x.bed.Notifies().Seen()) > 0) {
		x.judge.Note(invariant.Judgement{NotChecked: []string{"messages of NOTIFY and PUBLISH, which serial orders do not show"}})
	}
	if kept == nil {
		return nil
	}
	if x.keyRows == nil {
		others := slices.DeleteFunc(x.bed.Attached().All(), func(n *store.Named) bool { return n == kept })
		recorder, err := capture.Open(ctx, x.bed.Attached(), true, others...)
		if err != nil {
			return err
		}
		x.keyRows = &keyRows{recorder: recorder}
	}
	x.judge.Note(invariant.Judgement{NotChecked: []string{kept.Driver.Title + " keys that expire, and new keys with generated names"}})
	x.keyRows.created = map[string]int{}
	return x.keyRows.skip(ctx)
}

// skip drops the changes so far. r may be nil.
func (r *keyRows) skip(ctx context.Context) (err error) {
	if r != nil {
		_, err = r.recorder.Read(ctx)
	}
	return err
}

// changedKeys returns what a schedule has changed.
func (c *requestGroup) changedKeys(ctx context.Context, names *strings.Replacer) (rows []serial.Row, err error) {
	r := c.x.keyRows
	if r == nil {
		return nil, nil
	}
	changes, err := r.recorder.Read(ctx)
	if err != nil {
		return nil, err
	}
	for _, change := range slices.DeleteFunc(changes, c.x.opts.rivals.isJobRecord) {
		if change.Old == nil && !c.warm {
			r.created[change.Row]++
		}
		if change.Expires || change.Old == nil && r.created[change.Row] < warmUps {
			if c.warm {
				what := change.TableName() + " against the serial orders, because such keys expire or have new names"
				c.x.judge.Note(invariant.Judgement{NotChecked: []string{what}})
			}
			continue
		}
		was, is := keyValues(change.Old, names), keyValues(change.New, names)
		for field := range is {
			if was[field] = cmp.Or(was[field], "0"); !c.comparesKey(change.Store, effect.Place{Table: change.TableName(), Column: field}, was[field], is[field]) {
				delete(was, field)
				delete(is, field)
			}
		}
		for i, values := range []map[string]string{was, is} {
			if len(values) > 0 {
				rows = append(rows, serial.Row{Table: change.Table, ID: change.Row, Added: i == 1, Values: values})
			}
		}
	}
	return rows, nil
}

func keyValues(row []byte, names *strings.Replacer) map[string]string {
	if row == nil {
		return map[string]string{}
	}
	return serial.Values([]byte(names.Replace(string(row))), nil)
}

// comparesKey reports whether a change counts. In a file of version 1, a number that rises by at most one for each
// request is taken for a counter.
func (c *requestGroup) comparesKey(in effect.Store, p effect.Place, was, is string) bool {
	t := c.x.bed.Target
	before, _ := strconv.Atoi(was)
	after, err := strconv.Atoi(is)
	counts := err == nil && after > before && after-before <= len(c.names)
	if p.In(c.x.notCompared()) || !counts || t.Version >= 2 || p.In(t.Once) {
		return !p.In(c.x.notCompared())
	}
	c.x.judge.Note(invariant.JudgeEffects(effect.Comparison{
		Declared:    effect.Declared{Guess: true},
		Differences: []effect.Difference{{Place: p, During: effect.Tested, Store: in, Sum: true, ByOne: true, Existing: true}},
	}))
	return false
}
