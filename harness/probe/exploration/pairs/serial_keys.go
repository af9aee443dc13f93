package pairs

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
)

// This file shows the changes in a store of keys as rows, for requests that are compared with their serial orders. Keys
// that expire are left out, and so are new keys whose names differ from one schedule to the next.

// noteUncomparedKeys says what that comparison leaves out.
func (x *Pairs) noteUncomparedKeys() {
	if !x.Observer.Active() && len(x.Bed.Notifies().Seen()) > 0 {
		x.Judge.Note(invariant.Judgement{NotChecked: []string{"messages of NOTIFY, which serial orders do not show"}})
	}
	for _, n := range x.Bed.Attached().All() {
		if n.Driver.Keys {
			x.Judge.Note(invariant.Judgement{NotChecked: []string{n.Driver.Title + " keys that expire, and new keys with generated names"}})
		}
	}
}

// netKeys lists what has changed in the stores beside the rows: each key once, with its first and its last value.
func netKeys(ended operation.Result) (net []effect.Change) {
	for _, change := range ended.Window.Changes {
		isRow := slices.ContainsFunc(ended.Rows, func(r store.RowChange) bool { return r.Table == change.Table })
		if isRow || change.Leaves() || change.Store == effect.Unnamed {
			continue
		}
		at := slices.IndexFunc(net, func(c effect.Change) bool { return c.Table == change.Table && c.Row == change.Row })
		if at < 0 {
			net = append(net, change)
		} else {
			net[at].New, net[at].Expires = change.New, change.Expires
		}
	}
	return slices.DeleteFunc(net, func(c effect.Change) bool { return bytes.Equal(c.Old, c.New) })
}

// changedKeys returns what a schedule has changed.
func (c *requestGroup) changedKeys(ended operation.Result, names *strings.Replacer) (rows []serial.Row) {
	for _, change := range slices.DeleteFunc(netKeys(ended), c.x.rivals.isJobRecord) {
		if change.Old == nil && !c.warm {
			c.created[change.Row]++
		}
		if change.Expires || change.Old == nil && c.created[change.Row] < c.warmUps() {
			if c.warm {
				what := change.TableName() + " against the serial orders, because such keys expire or have new names"
				c.x.Judge.Note(invariant.Judgement{NotChecked: []string{what}})
			}
			continue
		}
		was, is := keyValues(change.Old, names), keyValues(change.New, names)
		for field := range is {
			if was[field] = cmp.Or(was[field], "0"); (effect.Place{Table: change.TableName(), Column: field}).In(c.x.notCompared()) {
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
	return rows
}

func keyValues(row []byte, names *strings.Replacer) map[string]string {
	if row == nil {
		return map[string]string{}
	}
	return serial.Timeless(serial.Values([]byte(names.Replace(string(row))), nil))
}
