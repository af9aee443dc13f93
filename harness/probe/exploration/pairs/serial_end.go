package pairs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file states the result of requests that have run together, in the form that package serial compares.

// sentSoFar describes the requests since the last end.
func (c *requestGroup) sentSoFar() operation.Sent {
	return operation.Sent{Executed: c.leftWork.Swap(false), OtherRoutes: !c.isOneEndpoint()}
}

// end ends the operation, and returns what its requests have done.
func (c *requestGroup) end(ctx context.Context, plays []explore.Play) (serial.End, error) {
	ended, err := c.x.Ops.End(ctx, operation.Together, c.sentSoFar())
	if err != nil {
		return serial.End{}, err
	}
	return c.describe(ctx, ended, plays)
}

// describe is endOf for an operation whose rows have gone back.
func (c *requestGroup) describe(ctx context.Context, ended operation.Result, plays []explore.Play) (serial.End, error) {
	c.changed, c.undone, c.captured = false, ended.Rows, ended.Window.Changes
	if ended.Unfinished != nil {
		c.x.Judge.Note(invariant.Judgement{Open: []string{ended.Unfinished.Error()}})
	}
	return c.endOf(ctx, ended, plays, c.charges)
}

// endOf states what the requests have done. It adds the ids of their charges to those that are known.
func (c *requestGroup) endOf(ctx context.Context, ended operation.Result, plays []explore.Play, known map[string]bool) (e serial.End, _ error) {
	e.WorkOnly = c.x.rivals != nil
	names := c.namesOfKeys()
	e.Rows = append(c.changedKeys(ended, names), c.changedRows(compete.Changes(ended.Rows).Since(c.edited), names)...)
	e.Drawn = ended.Drawn
	withoutCounterValues(e.Rows, e.Drawn)
	charges, err := c.newCharges(ctx, names, known)
	e.Rows = slices.Concat(e.Rows, c.callsAndMessages(ended.Window), charges)
	for request, play := range plays {
		e.Answers = append(e.Answers, c.answerTo(request, play))
	}
	return e, err
}

// asSchedule adds what the end of a serial order does not need.
func (c *requestGroup) asSchedule(e serial.End) serial.End {
	e.AnyOrder = c.x.Bed.Target.AnyOrder && (c.x.rivals == nil || c.events)
	e.Read = explore.TablesRead(c.x.Stage)
	return e
}

func (c *requestGroup) answerTo(request int, play explore.Play) serial.Answer {
	values := serial.Timeless(serial.Values([]byte(play.Answer.Body), c.namesOfKeys()))
	return serial.Answer{
		Status: play.Answer.Status, Received: play.Answer.Received, Busy: isBusy(play) || c.gotErrorPage(request, play),
		Values: rig.Compared(c.x.notCompared(), target.AnswersPlace, values),
	}
}

// gotErrorPage reports whether a request got a page although its successes redirect. It may have lost a conflict.
func (c *requestGroup) gotErrorPage(request int, p explore.Play) bool {
	check, e := c.x.Check(), c.endpoints[request]
	if check == nil || e != c.endpoints[0] || len(p.Sent) == 0 { // the check knows no other route
		return false
	}
	return contract.DoubtAbout(&check.Meanings, rig.ReceivedAt(e.Name(), p.Sent[0])) == contract.PageForRedirect
}

// namesOfKeys replaces the keys of a schedule with names that are the same in all schedules.
func (c *requestGroup) namesOfKeys() *strings.Replacer {
	var pairs []string
	for request, key := range c.keys {
		if !slices.Contains(c.keys[:request], key) {
			pairs = append(pairs, key, "(key of "+c.names[request]+")")
		}
	}
	return strings.NewReplacer(pairs...)
}

func (c *requestGroup) changedRows(changes []store.RowChange, names *strings.Replacer) (rows []serial.Row) {
	notCompared := c.x.notCompared()
	for _, change := range changes {
		values := rig.Compared(notCompared, change.Table, serial.Timeless(c.valuesOf(change, names)))
		if len(values) == 0 || c.x.rivals.isJobRecord(effect.Change{Table: change.Table, New: change.Row}) {
			continue
		}
		var id []string
		for _, column := range change.Key {
			id = append(id, values[column])
		}
		rows = append(rows, serial.Row{Table: change.Table, ID: strings.Join(id, " "), Added: change.Added, Values: values})
	}
	return rows
}

// callsAndMessages lists those that are work. Only their number counts, since their content may quote anything that
// the request has read.
func (c *requestGroup) callsAndMessages(w effect.Window) (rows []serial.Row) {
	declared := c.x.Ops.Observer().Facts().Declared
	mayRepeat := slices.Concat(declared.MayRepeat, declared.Drafts)
	for _, change := range w.Changes {
		place := effect.Place{Table: change.TableName()}
		if !change.Leaves() || place.In(declared.NotCompared) || place.In(mayRepeat) || c.x.rivals.isJobRecord(change) {
			continue
		}
		if slices.Contains(declared.OnceCalls, place.Table) || place.In(declared.Once) || c.x.rivals.isWork(place) {
			rows = append(rows, serial.Row{Table: place.Table, Added: true})
		} else if c.warm && !place.In(c.x.notCompared()) {
			c.x.Judge.Note(invariant.Judgement{NotChecked: []string{place.Table + " against the serial orders, because once does not name it"}})
		}
	}
	return rows
}

// newCharges lists those of the bundled provider that are not known yet.
func (c *requestGroup) newCharges(ctx context.Context, names *strings.Replacer, known map[string]bool) (rows []serial.Row, _ error) {
	if c.x.Bed.Provider == nil {
		return nil, nil
	}
	ledger, err := evidence.FromProvider(ctx, c.x.Bed.Provider.URL())
	for _, charge := range ledger {
		if !known[charge.ID] {
			known[charge.ID] = true
			values := map[string]string{"key": names.Replace(charge.Key), "amount_cents": fmt.Sprint(charge.AmountCents)}
			rows = append(rows, serial.Row{Table: "charges at the provider", Added: true, Values: values})
		}
	}
	return rows, err
}

// withoutCounterValues leaves out the values from which the service takes the ids of new rows, such as the next number in a table of counters. They may have gaps.
func withoutCounterValues(rows []serial.Row, drawn []serial.Drawn) {
	type place struct{ table, id string }
	before := map[place]serial.Row{}
	var ids []int64
	for _, row := range rows {
		if !row.Added {
			before[place{row.Table, row.ID}] = row
		}
	}
	for _, row := range rows {
		_, changed := before[place{row.Table, row.ID}]
		if id, err := strconv.ParseInt(row.ID, 10, 64); row.Added && !changed && err == nil && !hasDrawnID(row, drawn) {
			ids = append(ids, id)
		}
	}
	for _, row := range rows {
		old, changed := before[place{row.Table, row.ID}]
		if !row.Added || !changed {
			continue
		}
		for column, value := range row.Values {
			was, err := strconv.ParseInt(old.Values[column], 10, 64)
			now, failed := strconv.ParseInt(value, 10, 64)
			taken := func(id int64) bool { return was <= id && id <= now }
			if errors.Join(err, failed) == nil && now-was <= idsEach && slices.ContainsFunc(ids, taken) {
				delete(old.Values, column)
				delete(row.Values, column)
			}
		}
	}
}

// hasDrawnID reports whether a sequence has numbered a row: one of its table, or one that belongs to no table.
func hasDrawnID(row serial.Row, drawn []serial.Drawn) bool {
	inTable := func(column string) bool { return strings.HasPrefix(column, row.Table+".") }
	return slices.ContainsFunc(drawn, func(d serial.Drawn) bool {
		return d.Has(row.ID) && (len(d.Columns) == 0 || slices.ContainsFunc(d.Columns, inTable))
	})
}
