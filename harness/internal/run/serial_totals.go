package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/internal/service"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/workload"
)

const (
	serialMost    = 400              // keys up to which their requests are sent again, one after the other
	serialWithin  = 2 * time.Minute  // bound on that
	longestSpread = 20 * time.Second // bound on the time over which they are spread
	mostRows      = 20_000           // of a table whose rows are compared
)

// compareWithSerialRun starts the service once more from the beginning, sends each request of the run once, one after the other, and compares what both have changed.
// The rows of executions do not show that two requests at the same time have taken money twice from one balance, or that one of them has left half of its rows.
func (r *run) compareWithSerialRun(stopped context.Context) (found []evidence.Drift, err error) {
	if r.opening == nil {
		return nil, nil
	}
	defer func() {
		if stopped.Err() != nil {
			r.facts.Doubts = append(r.facts.Doubts, "the run was stopped before the balances were compared with those of the same requests one after the other")
		}
	}()
	requests, err := r.eachKeyOnce()
	if err != nil || len(requests) == 0 {
		return nil, err
	}
	r.Progress.Phase("compare rows", 0)
	defer r.Progress.Done()
	ctx, cancel := context.WithTimeout(stopped, serialWithin)
	defer cancel()
	after, err := r.bed.Stores().ReadTotals(ctx)
	if err != nil {
		return nil, nil // an unusual database; CheckRepeated has said so
	}
	ids, err := r.bed.Stores().ReadMaxIDs(ctx)
	if err != nil {
		return nil, nil
	}
	c := comparison{run: r, after: after, changed: after.Since(r.opening), ids: ids, requests: float64(len(requests))}
	// What depends on the order, such as a discount, has no right value, unless another total always changes with it. Whether something has moved
	// between two rows takes a third time, since the first one only shows in which tables to look.
	var alike []evidence.Drift
	var first, alone *serialRun
	// The second time takes as long as the run did. So what depends on the time, such as an exchange rate or a heartbeat, differs from the first time, too.
	spread := []time.Duration{0, min(time.Since(r.opened), longestSpread), 0}
	for n := 0; n < 2 || n == 2 && len(transferTables(found)) > 0; n++ {
		alone = r.runSerial(ctx, requests, c.changed, transferTables(found), spread[n])
		if alone == nil {
			if len(found) > 0 && !found[0].Moved {
				r.facts.Doubts = append(r.facts.Doubts, found[0].String()+" This could not be confirmed, because the requests failed or took too long when they were sent again")
			}
			return alike, nil
		}
		again := c.find(ctx, alone)
		switch n {
		case 0:
			first = alone
		case 1:
			alike = c.findPairMismatch(again, first, alone)
		}
		if n > 0 {
			again = slices.DeleteFunc(again, func(d evidence.Drift) bool {
				return !slices.ContainsFunc(found, func(before evidence.Drift) bool {
					return d.Sum() == before.Sum() && (n == 1 && d.Moved || after.Equal(d.Sum(), d.Want, before.Want, c.requests))
				})
			})
		}
		if found = again; len(found) == 0 {
			return alike, nil
		}
		slices.Reverse(requests)
	}
	return append(alike, slices.DeleteFunc(found, func(d evidence.Drift) bool {
		doubt := c.doubt(d, alone)
		if doubt != "" {
			r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("%s %s", d, doubt))
		}
		return doubt != ""
	})...), nil
}

// doubt says why a difference may be harmless, and how to say so in the target file; "" if it is a violation.
func (c comparison) doubt(d evidence.Drift, alone *serialRun) string {
	p := d.Sum()
	single, summed := c.client.Probe.First[p]
	switch {
	case d.Column == "" && !c.hasAmounts(d.Table): // it may be a note that is left out if it cannot be written
		return fmt.Sprintf("If this table may have more or fewer rows, write not_compared: [%s]", d.Table)
	case d.Column == "":
	case c.Seed != 0 && !c.after.Equal(p, single, alone.probe[p], 1):
		return fmt.Sprintf("But even a single request changed it by different amounts. If it depends on the time, write not_compared: [%s]", p.Place())
	case summed && single == 0 && !maps.Equal(c.ids, alone.ids): // failures and duplicates leave gaps in the ids
		return fmt.Sprintf("But only some requests change it. If that depends on the id of a row, write not_compared: [%s]", p.Place())
	case c.hasWorkerKill() && d.Want == c.requests:
		return fmt.Sprintf("If it only counts jobs, write not_compared: [%s]", p.Place())
	}
	return ""
}

// findPairMismatch finds, among totals that depend on the order of the requests, those that change by as much as another one in both orders, but not in the run:
// the balance of an account falls by what its orders cost, whichever of them got a discount. A total without such a partner raises a doubt if it is far off.
func (c comparison) findPairMismatch(found []evidence.Drift, one, two *serialRun) (drifts []evidence.Drift) {
	for _, d := range found {
		p := d.Sum()
		equal := func(a, b float64) bool { return c.after.Equal(p, a, b, c.requests) }
		if d.Column == "" || d.Moved || d.Days != 0 || equal(one.changed[p], two.changed[p]) {
			continue
		}
		right := false
		for _, q := range slices.SortedFunc(maps.Keys(two.changed), func(a, b evidence.Sum) int { return strings.Compare(a.Table+"."+a.Column, b.Table+"."+b.Column) }) {
			rows := evidence.Sum{Table: q.Table}
			if q == p || q.Column == "" || q.Moved || q.InRedis() || !c.Target.InComparison(q.Table, q.Column) || c.changed[rows] != two.changed[rows] {
				continue
			}
			for _, sign := range []float64{1, -1} {
				if equal(one.changed[p], sign*one.changed[q]) && equal(two.changed[p], sign*two.changed[q]) {
					right = right || equal(c.changed[p], sign*c.changed[q])
					d.Want, d.With = sign*c.changed[q], q.Table+"."+q.Column
				}
			}
		}
		if d.With != "" && !right {
			d.Again = (d.By-d.Want)*two.last[p] > 0
			drifts = append(drifts, d)
		}
		const margin = 0.2 // of the whole change: more than an order or a rate usually explains
		near := func(by float64) bool { return math.Abs(by-d.Want) < margin*math.Abs(d.Want) }
		accumulates := one.last[p]*d.Want > 0 && two.last[p]*d.Want > 0 && math.Abs(d.Want) > c.requests/8*math.Abs(one.last[p]+two.last[p])
		if d.With == "" && accumulates && near(one.changed[p]) && !near(d.By) {
			c.facts.Doubts = append(c.facts.Doubts, fmt.Sprintf("%s The order and the timing of the requests explain only a small part of this difference. If this is harmless, write not_compared: [%s]", d, p.Place()))
		}
	}
	return drifts
}

// transferTables are the tables in which something may have moved between rows.
func transferTables(found []evidence.Drift) (tables []string) {
	for _, d := range found {
		if d.Moved {
			tables = append(tables, d.Table)
		}
	}
	return tables
}

// serialRun is what the requests have changed one after the other.
type serialRun struct {
	changed evidence.Totals
	probe   evidence.Totals           // what the request before them has changed
	last    evidence.Totals           // what the last request has changed
	after   evidence.Totals           // at the end
	ids     map[string]float64        // the greatest of each table
	tables  map[string]evidence.Table // those with another number of new rows than the run has left, and those in before
	before  map[string]evidence.Table // tables before the requests, in which something may have moved between rows
}

// comparison is of a run with its requests one after the other.
type comparison struct {
	*run
	after, changed evidence.Totals    // of the run
	ids            map[string]float64 // the greatest of each table
	requests       float64
}

// hasAmounts tells whether a table has a column that may be of money or stock.
func (c comparison) hasAmounts(table string) bool {
	for p := range c.after {
		if p.Table == table && service.IsPossibleAmount(p, c.Target, nil) {
			return true
		}
	}
	return false
}

// find lists the totals that the run has changed otherwise than its requests did one after the other.
func (c comparison) find(ctx context.Context, alone *serialRun) (found []evidence.Drift) {
	tables := service.ReadTables(ctx, c.bed, slices.Collect(maps.Keys(alone.tables)))
	for p, want := range alone.changed {
		by, rows := c.changed[p], evidence.Sum{Table: p.Table}
		equal := func(a, b float64) bool { return c.after.Equal(p, a, b, c.requests) }
		if equal(want, 0) || equal(by, want) || !c.Target.InComparison(p.Table, p.Column) {
			continue
		}
		if sum := (evidence.Sum{Table: p.Table, Column: p.Column}); p.Moved && !equal(c.changed[sum], alone.changed[sum]) {
			continue // the sum itself shows it
		}
		d := evidence.Drift{Table: p.Table, Column: p.Column, Requests: int(c.requests), By: by, Want: want, Moved: p.Moved, Days: p.Days, Again: (by-want)*alone.last[p] > 0}
		here, read := tables[p.Table]
		there := alone.tables[p.Table]
		wrong := false
		switch {
		case p == rows:
			wrong = read && !here.Deleted && !there.Deleted && (by < want && there.CountExtraRows(here) > 0 ||
				by > want && here.CountExtraRows(there) > 0 && len(c.Scenario.Faults) == 0) // a request that failed may have left a note
		case !service.IsPossibleAmount(p, c.Target, c.live.Repeated), want > 0 && !p.Flag && alone.isSequence(p, c.after[p], c.ids, c.requests):
		case p.InRedis(): // an account may begin with its first request; a new number for each request is an id
			wrong = c.changed[rows] == alone.changed[rows] && c.changed[rows] < c.requests/2 && (math.Abs(want) != c.requests || service.TakenFromSet(p, want))
		case c.changed[rows] != 0 || alone.changed[rows] != 0:
		case p.Moved && alone.before != nil:
			before, ours, theirs := alone.before[p.Table], false, false
			d.By, ours = here.TotalChange(before, p.Column)
			d.Want, theirs = there.TotalChange(before, p.Column)
			d.Again, wrong = d.By > d.Want, ours && theirs && !equal(d.By, d.Want)
		default:
			wrong = true
		}
		if wrong {
			found = append(found, d)
		}
	}
	slices.SortFunc(found, func(a, b evidence.Drift) int {
		return cmp.Or(strings.Compare(a.Table, b.Table), strings.Compare(a.Column, b.Column))
	})
	return found
}

// isSequence tells whether a total is the number from which a table gets its ids. In the run, requests that came to nothing have taken some too.
func (s *serialRun) isSequence(p evidence.Sum, total float64, ids map[string]float64, requests float64) bool {
	const attempts = 16 // for each request, at most
	for table, last := range s.ids {
		next := s.after[p] - last
		if (next == 0 || next == 1) && ids[table] <= total && total-ids[table] <= attempts*requests {
			return true
		}
	}
	return false
}

// eachKeyOnce returns one request for each key, if each key had one request and succeeded; otherwise nil.
func (r *run) eachKeyOnce() (requests []history.Operation, err error) {
	seen := map[string]history.Operation{}
	for o := range r.plan.Operations() {
		first, known := seen[o.Key]
		switch {
		case o.Key == "" || o.Variation != "" || len(o.Headers) > 0 || len(seen) > serialMost || known && (first.Request != o.Request || first.User != o.User || first.Route != o.Route):
			return nil, nil
		case !known:
			seen[o.Key], requests = o, append(requests, o)
		}
	}
	acknowledged, err := r.ackedKeys()
	if err != nil || len(acknowledged) < len(seen) {
		return nil, err
	}
	return requests, nil
}

// runSerial starts the service from the beginning, brings it to where it was before the traffic, and sends the requests. It returns what they have changed, and
// nil if that cannot be compared. run is what the run has changed, and moved are tables whose rows are compared. The requests take at least the time of spread.
func (r *run) runSerial(ctx context.Context, requests []history.Operation, run evidence.Totals, moved []string, spread time.Duration) (result *serialRun) {
	o := r.Options
	o.Dir, o.Progress, o.Scenario.Faults = filepath.Join(r.Dir, "alone"), noProgress{}, nil
	defer os.RemoveAll(o.Dir)
	if os.MkdirAll(o.Dir, 0o755) != nil {
		return nil
	}
	alone, err := o.start(ctx, r.postgres)
	if err != nil {
		return nil
	}
	defer func() {
		if alone.bed.Close(ctx) != nil {
			result = nil
		}
	}()
	for _, stage := range []func(context.Context) error{alone.client.CheckTarget, alone.learnAnswers, alone.probeOnce, alone.setUp} {
		if stage(ctx) != nil {
			return nil
		}
	}
	alone.bed.Embedded = r.bed.Embedded
	plan, err := workload.Build(alone.input) // setup requests may have saved other values this time
	if err != nil {
		return nil
	}
	same := map[int64]history.Operation{}
	for o := range plan.Operations() {
		same[o.ID] = o
	}
	var all [4]evidence.Totals // before the first request and the last one, after it, and after it was repeated
	last, rows := requests[len(requests)-1:], service.ReadTables(ctx, alone.bed, moved)
	for n, sent := range [][]history.Operation{nil, requests[:len(requests)-1], last, last} {
		for _, o := range sent {
			if service.Pause(ctx, spread/time.Duration(len(requests))) != nil || !alone.sendOperation(ctx, same[o.ID]) {
				return nil
			}
		}
		if all[n], err = alone.settledTotals(ctx); err != nil {
			return nil
		}
	}
	after, counted := all[2], all[3].Since(all[2]) // what a repeated request changes too is a log or a counter
	result = &serialRun{changed: after.Since(all[0]), last: after.Since(all[1]), after: after, before: rows, probe: alone.client.Probe.First}
	if result.ids, err = alone.bed.Stores().ReadMaxIDs(ctx); err != nil {
		return nil
	}
	maps.DeleteFunc(result.changed, func(p evidence.Sum, _ float64) bool {
		return !after.Equal(p, counted[p], 0, 1) || slices.Contains(alone.background, p)
	})
	others := moved
	for p, rows := range result.changed {
		if p.Column == "" && !p.InRedis() && rows > 0 && rows != run[p] && after[p] <= mostRows {
			others = append(others, p.Table)
		}
	}
	if alone.bed.StopReplicas(ctx) != nil {
		return nil
	}
	result.tables = service.ReadTables(ctx, alone.bed, others)
	return result
}

// sendOperation sends a request of the plan.
func (r *run) sendOperation(ctx context.Context, o history.Operation) bool {
	endpoint, found := r.Target.Endpoint(o.Route)
	if !found || o.User < 1 || int(o.User) > len(r.bed.Accounts.Users) {
		return false
	}
	saved := r.bed.Saved(target.Sender{Key: o.Key, User: o.User})
	_, headers := r.Target.Sent(endpoint, target.Usual, o.Key, target.Values{Key: o.Key, Saved: saved}, r.bed.Accounts.Users[o.User-1].Headers)
	a, err := r.client.Send(ctx, o.Method, strings.TrimSuffix(r.bed.URLs()[0], "/")+o.Path, o.Body, headers)
	return err == nil && contract.Success(a.Status)
}

// settledTotals reads the totals when they no longer change: some services write a moment after they answer, and a queue takes longer. The first call finds
// those that never rest, such as a heartbeat.
func (r *run) settledTotals(ctx context.Context) (last evidence.Totals, err error) {
	reader, err := r.bed.Stores().OpenTotals(ctx)
	if err != nil {
		return nil, err
	}
	defer reader.Close(ctx)
	quiet := max(service.SampleEvery, r.Target.Effects())
	if len(r.Target.Companions) > 0 {
		quiet = max(quiet, service.Promptly)
	}
	const idleLooks = 4 // after which no earlier request is at work any more
	for n := 0; ; n++ {
		now, err := reader.Read(ctx)
		if err != nil {
			return nil, err
		}
		changing := []evidence.Sum{}
		for p, by := range now.Since(last) {
			if !now.Equal(p, by, 0, 1) && !slices.Contains(r.background, p) {
				changing = append(changing, p)
			}
		}
		if n > 0 && len(changing) == 0 || n == idleLooks && r.background == nil {
			r.background = append(changing, r.background...)
			return now, nil
		}
		last = now
		if err := service.Pause(ctx, quiet); err != nil {
			return nil, err
		}
	}
}

// readTotalsAtStart reads the totals before the traffic, if the run can be compared with its requests one after the other. With a queue, only a run that kills
// workers waits until every job has ended.
func (r *run) readTotalsAtStart(ctx context.Context) error {
	t := r.Target
	queue := t.Effects() > 0 || len(t.Companions) > 0
	if t.Running() || t.HasRunningStore() || t.Evidence.Accounts != "" || r.Share != nil || t.Evidence.By == target.ByOperation || queue && !r.hasWorkerKill() || len(t.CountedCalls()) > 0 {
		return nil
	}
	read := r.bed.Stores().ReadTotals
	if queue {
		read = r.settledTotals
	}
	r.opening, _ = read(ctx) // CheckRepeated has said so if they cannot be read
	r.opened = time.Now()
	return ctx.Err()
}

func (r *run) probeOnce(ctx context.Context) error {
	if r.Target.Effects() > 0 && len(r.Scenario.Faults) > 0 && !r.hasWorkerKill() { // other scenarios look too, and it takes a while
		return nil
	}
	return r.client.CheckRepeated(ctx, &r.live, &r.facts.Doubts, r.Scenario.Invariants)
}
