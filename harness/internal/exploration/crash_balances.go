package exploration

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/internal/service"
	"github.com/idemstorm/idemstorm/harness/schedule"
)

// balances knows what a request changes beside its own row, such as accounts. All requests of an exploration ask for the same. So whatever fails, the
// totals change by what one request changes, for each that succeeded: otherwise something is half done, or done twice.
type balances struct {
	usual     evidence.Totals // what one request changes
	suspects  []evidence.Sum  // were wrong after the crash point that is being repeated
	confirmed []evidence.Sum  // were wrong again
	varying   []string        // columns and tables that requests without a fault change by different amounts

	last  evidence.Totals    // before the present crash point
	began time.Time          // when it was read
	done  int                // requests that succeeded since then
	left  []unsettledRequest // while the servers recovered
}

// unsettledRequest is a request that was not repeated until its final answer.
type unsettledRequest struct {
	c     explore.Case
	plays []explore.Play
}

// openBalances sends two requests, and finds out what both change in the same way. It returns nil if there is nothing.
func (x *Exploration) openBalances(ctx context.Context) *balances {
	t := x.bed.Target
	if x.bed.EvidenceDSN() == "" || t.Running() || t.Effects() > 0 || len(x.bed.Companions) > 0 {
		return nil
	}
	x.alike = true
	all := x.sendFresh(ctx, 2, 0)
	if all == nil { // the service accepts a seat or a coupon only once
		x.alike = false
		all = x.sendFresh(ctx, 2, 0)
	}
	if all == nil {
		return nil
	}
	const largest = 1e9 // greater numbers may be times
	one, other := all[1].Since(all[0]), all[2].Since(all[1])
	b, changed := balances{usual: evidence.Totals{}}, map[string]bool{}
	for p := range all[0] {
		rows, by, compared := evidence.Sum{Table: p.Table}, math.Abs(one[p]), false
		switch {
		case p.InRedis() && (p == rows || by == 1): // counters are usual there
		case one[rows] != other[rows]:
		case !all[0].Equal(p, one[p], other[p], 1):
			if one[rows] == 0 && one[p]*other[p] > 0 && (one[p] < 0 || all[0][p] < largest) && service.IsPossibleAmount(p, t, x.repeated) && !service.IsRequestLog(p.Table) {
				x.doubtVarying(p, max(by, math.Abs(other[p])))
			}
		case p == rows:
			compared = one[p] > 0 && t.InComparison(p.Table, "")
		case service.IsPossibleAmount(p, t, x.repeated):
			compared = one[rows] == 0 || one[rows] > 0 && by > one[rows] && by < largest && !p.InRedis() && !p.Moved && !service.IsRequestLog(p.Table)
		}
		if compared {
			b.usual[p], changed[p.Table] = one[p], changed[p.Table] || !all[0].Equal(p, by, 0, 1)
		}
	}
	maps.DeleteFunc(b.usual, func(p evidence.Sum, _ float64) bool { return !changed[p.Table] })
	if len(b.usual) == 0 {
		return nil
	}
	return &b
}

// sendFresh sends requests under fresh keys, which take at least the time of spread. It returns the totals before the first one and after each, or nil if a
// request fails.
func (x *Exploration) sendFresh(ctx context.Context, requests int, spread time.Duration) []evidence.Totals {
	reader, err := x.bed.Stores().OpenTotals(ctx)
	if err != nil {
		return nil // findRepeated has said so
	}
	defer reader.Close(ctx)
	all := make([]evidence.Totals, 1+requests)
	for n := range all {
		if n > 0 {
			c, err := x.newCase(ctx)
			if err != nil || !contract.Success(x.ask(ctx, x.retryClient(), c).Status) || service.Pause(ctx, spread/time.Duration(requests)) != nil {
				return nil
			}
		}
		if all[n], err = reader.Read(ctx); err != nil {
			return nil
		}
	}
	return all
}

// begin reads the totals before a crash point.
func (b *balances) begin(ctx context.Context, stores evidence.Stores) {
	if b != nil {
		b.done, b.left, b.began = 0, nil, time.Now()
		b.last, _ = stores.ReadTotals(ctx) // without them nothing is compared
	}
}

// noteWarmUp notes a request that was sent while the servers recovered.
func (b *balances) noteWarmUp(c explore.Case, play explore.Play) {
	switch {
	case b == nil:
	case contract.Success(play.Answer.Status):
		b.done++
	default:
		b.left = append(b.left, unsettledRequest{c, []explore.Play{play}})
	}
}

// wrong lists the totals that have not changed as a number of requests changes them. Amounts come before numbers of rows.
func (b *balances) wrong(before, after evidence.Totals, requests float64) (found []evidence.Sum) {
	changed := after.Since(before)
	for p, usual := range b.usual {
		rows, wrong := evidence.Sum{Table: p.Table}, !after.Equal(p, changed[p], requests*usual, requests)
		switch {
		case p == rows: // a request that failed may have left a note
			wrong = changed[p] < requests*usual
		case b.usual[rows] > 0: // a retry has added its amount to the row of the first attempt
			times := math.Round(changed[p] / usual)
			wrong = changed[rows] == requests*b.usual[rows] && times > requests && after.Equal(p, changed[p], times*usual, times)
		}
		if wrong {
			found = append(found, p)
		}
	}
	order := func(p evidence.Sum) string { return fmt.Sprint(p.Column == "", p.Moved, p.Place()) }
	slices.SortFunc(found, func(a, b evidence.Sum) int { return strings.Compare(order(a), order(b)) })
	return found
}

// checkBalances looks whether something is half done after a crash point, or done twice. Its key has succeeded.
//
// A total may also change for other reasons, such as a bonus for every tenth payment. So the first difference is only a suspicion: requests without a fault must
// not show it, and the same crash point must show it again. checkBalances returns explore.ErrRepeat to ask for that.
func (x *Exploration) checkBalances(ctx context.Context) ([]schedule.Violation, error) {
	b := x.balances
	if b == nil || b.last == nil {
		return nil, nil
	}
	suspects, done := b.suspects, float64(1+b.done)
	b.suspects = nil
	for _, u := range b.left {
		sent := x.askUntilFinal(ctx, u.c, u.plays, longEnough)[0].Sent
		switch last := sent[len(sent)-1]; {
		case contract.Success(last.Status):
			done++
		case !x.retryClient().Final(last): // it may go on at any time
			return nil, nil
		}
	}
	now, err := x.bed.Stores().ReadTotals(ctx)
	took, wrong := time.Since(b.began), b.wrong(b.last, now, done)
	if err == nil && len(wrong) > 0 && wrong[0].Column == "" { // the rows may come a little later
		x.leaveOutQueueTables(ctx, wrong)
		now, err = x.bed.Stores().ReadTotals(ctx)
		wrong = b.wrong(b.last, now, done)
	}
	if err != nil {
		return nil, nil // findRepeated has said so
	}
	for _, p := range wrong {
		if slices.Contains(suspects, p) {
			b.confirmed = append(b.confirmed, p)
		}
		if slices.Contains(b.confirmed, p) {
			return []schedule.Violation{{Invariant: "acked-durable", Sentence: describeDifference(p, now[p]-b.last[p]-done*b.usual[p])}}, nil
		}
	}
	if len(suspects) > 0 {
		x.unclear = schedule.AddNew(x.unclear, fmt.Sprintf(
			"%s was wrong after a failure, but not when the failure was repeated. If requests may change it by different amounts, write not_compared: [%[1]s]", suspects[0].Place()))
	}
	if len(wrong) == 0 {
		return nil, nil
	}
	if !x.leaveOutVarying(ctx, took) {
		x.unclear = schedule.AddNew(x.unclear, wrong[0].Place()+" was wrong after a failure, but that could not be confirmed, because further requests failed")
		return nil, nil
	}
	if b.suspects = b.wrong(b.last, now, done); len(b.suspects) > 0 {
		return nil, explore.ErrRepeat
	}
	return nil, nil
}

// describeDifference says what is wrong with a total.
func describeDifference(p evidence.Sum, by float64) string {
	const meaning = ": a part of the work was lost, or done twice."
	switch {
	case p.Column == "":
		return fmt.Sprintf("After the retry, %s lacks rows that every other request leaves: a part of the work was lost. If they may be missing, write not_compared: [%[1]s]", p.Table)
	case p.Moved:
		return fmt.Sprintf("After the retry, %s is not in the rows where it belongs", p.Place()) + meaning
	case p.Days != 0:
		return fmt.Sprintf("After the retry, %s is off by %.0f days", p.Place(), by) + meaning
	}
	return fmt.Sprintf("After the retry, the sum of %s is off by %s", p.Place(), evidence.Amount(math.Round(by*1e6)/1e6)) + meaning
}

// leaveOutVarying sends requests without a fault, and leaves out the totals that one of them changes by an unusual amount. It sends about as many as there have been
// so far, and takes as long as the crash point did: so whatever recurs by count or by time happens again. It returns false if a request fails.
func (x *Exploration) leaveOutVarying(ctx context.Context, took time.Duration) bool {
	const fewest, most = 25, 130
	b, requests := x.balances, min(max(fewest, int(x.keys.Load())), most)
	all := x.sendFresh(ctx, requests, min(2*took, 20*time.Second))
	if all == nil {
		return false
	}
	for n := range requests {
		for _, p := range b.wrong(all[n], all[n+1], 1) {
			x.doubtVarying(p, b.usual[p])
			b.leaveOut(p)
			b.varying = schedule.AddNew(b.varying, p.Place())
		}
	}
	for p := range b.usual {
		if p.Days != 0 { // months differ in length
			b.usual[p] = (all[requests][p] - all[0][p]) / float64(requests)
		}
	}
	return true
}

// doubtVarying makes the result inconclusive if a total that cannot be compared looks like a balance. by is its usual change: 1 for a counter, 0 for a rare bonus.
func (x *Exploration) doubtVarying(p evidence.Sum, by float64) {
	if math.Abs(by) > 1 && p.Column != "" && !p.Moved {
		x.unclear = schedule.AddNew(x.unclear, fmt.Sprintf(
			"requests change %s by different amounts, so a lost or doubled amount cannot be seen there. Check it with a query under always, and write not_compared: [%[1]s]", p.Place()))
	}
}

// leaveOut ends the comparison of a total. Without the number of its rows, the amounts of a table mean nothing.
func (b *balances) leaveOut(p evidence.Sum) {
	maps.DeleteFunc(b.usual, func(q evidence.Sum, _ float64) bool { return q == p || p.Column == "" && q.Table == p.Table })
}

// statisticsWithin is how long PostgreSQL may take to count what a session has deleted.
const statisticsWithin = 1500 * time.Millisecond

// leaveOutQueueTables leaves out tables from which the service deletes rows, such as a queue: how many are there depends on the time.
func (x *Exploration) leaveOutQueueTables(ctx context.Context, rows []evidence.Sum) {
	if service.Pause(ctx, statisticsWithin) != nil {
		return
	}
	for _, p := range rows {
		if service.ReadTables(ctx, x.bed, []string{p.Table})[p.Table].Deleted {
			x.balances.leaveOut(p)
		}
	}
}
