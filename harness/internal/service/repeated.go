package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
)

var (
	// NotAmounts are columns that say how a request went, or when.
	NotAmounts = regexp.MustCompile(`(?i:(^|_)(status|code|version|times?|timestamp|duration|activity|seen|beat|epoch|expires|expiry|next_val|sequence|fence|fencing|nonce)(_|$))|(?i:_ms|_at)$|(At|Ms)$`)
	// counters are columns that may count requests, or be what a customer has paid for.
	Counters = regexp.MustCompile(`(?i:(^|_)(attempts?|hits|misses|requests|calls|replays?|retries|duplicates|conflicts|collisions|waits|errors|failures|visits|views|logins?|bytes)(_|$))|(?i:(file|body|response)_size)`)
)

// IsPossibleAmount tells whether a sum can be of money or stock. What each repeated request changes again is judged by itself.
func IsPossibleAmount(p evidence.Sum, t target.Target, repeated []evidence.Repeated) bool {
	name := strings.ReplaceAll(p.Column, ".", "_")
	if p.InRedis() {
		name = strings.NewReplacer(":", "_", ".", "_", " ", "_").Replace(p.Table)
	}
	if strings.HasSuffix(p.Table, evidence.Items) { // mostly a queue
		return false
	}
	return p.Column != "" && (p.Days != 0 || !NotAmounts.MatchString(name) && !Counters.MatchString(name)) && t.InComparison(p.Table, p.Column) &&
		!slices.ContainsFunc(repeated, func(r evidence.Repeated) bool { return r.Table == p.Table && r.Column == p.Column })
}

// Probe is what a request and its two repetitions have changed.
type probe struct {
	First    evidence.Totals     // what the first one has changed
	Embedded []evidence.Sum      // see embeddedAmounts
	Repeated []evidence.Repeated // what each of them has changed in the same way, such as a balance: rows of executions do not show it
}

// probeRequests is how often a probe sends its request.
const probeRequests = 3

// SendProbe sends a request, and repeats it twice. send sends the request, and begins with a fresh key if first is true.
func SendProbe(ctx context.Context, stores evidence.Stores, t target.Target, send func(first bool) error) (p probe, err error) {
	if stores.SQL == "" || t.Evidence.By == target.ByOperation {
		return p, nil
	}
	reader, err := stores.OpenTotals(ctx)
	if err != nil {
		return p, err
	}
	defer reader.Close(ctx)
	var totals []evidence.Totals
	var tables []map[string]evidence.Table
	look := func(after time.Duration) error {
		if err := Pause(ctx, after); err != nil {
			return err
		}
		now, rows, err := readTotalsAndRows(ctx, reader, t)
		totals, tables = append(totals, now), append(tables, rows)
		return err
	}
	began := time.Now()
	for n := range 1 + probeRequests {
		if n > 0 {
			if err := send(n == 1); err != nil {
				return p, err
			}
		}
		if err := look(t.Effects()); err != nil { // a worker may execute it later
			return p, err
		}
	}
	p = probe{First: totals[1].Since(totals[0]), Embedded: embeddedAmounts(tables[0], tables[1], totals[1], t)}
	if len(findRepeated(totals, tables, t)) == 0 {
		return p, nil
	}
	if err := look(time.Since(began) / 2); err != nil { // what also changes without a request does not count
		return p, err
	}
	p.Repeated = findRepeated(totals, tables, t)
	return p, nil
}

// findRepeated finds what each request of a probe has changed in the same way. totals and tables were read before the first request and after each, and
// perhaps once more after a while.
func findRepeated(totals []evidence.Totals, tables []map[string]evidence.Table, t target.Target) (found []evidence.Repeated) {
	change := func(p evidence.Sum, n int) float64 { return totals[n][p] - totals[n-1][p] }
	idle := totals[len(totals)-1].Since(totals[probeRequests])
	repeats := func(p evidence.Sum) (again, same bool) {
		first, by, equal := change(p, 1), change(p, 2), func(a, b float64) bool { return totals[0].Equal(p, a, b, 1) }
		again = !equal(first, 0) && !equal(by, 0) && equal(by, change(p, 3)) && equal(idle[p], 0)
		return again, again && equal(first, by)
	}
	round := func(n float64) float64 { return math.Round(n*1e6) / 1e6 }
	for p := range totals[probeRequests] { // the first request may create a table
		by := change(p, 1)
		counts := Counters.MatchString(p.Column) && !NotAmounts.MatchString(p.Column) && math.Abs(by) > 1 && t.InComparison(p.Table, p.Column)
		taken := TakenFromSet(p, by)
		if p.Moved || !taken && !counts && !IsPossibleAmount(p, t, nil) {
			continue
		}
		if p.InRedis() && math.Abs(by) == 1 && !taken { // counters are usual there
			continue
		}
		again, same := repeats(p)
		_, moves := repeats(evidence.Sum{Table: p.Table, Column: p.Column, Moved: true})
		added := change(evidence.Sum{Table: p.Table}, 2) > 0
		switch {
		case same && counts && !added:
			found = append(found, evidence.Repeated{Table: p.Table, Column: p.Column, By: round(by), First: round(by)})
		case counts:
		case same || moves && totals[0].Equal(p, by, 0, 1):
			found = append(found, evidence.Repeated{Table: p.Table, Column: p.Column, By: round(by), Added: added})
		case again && !added: // a replay does a part of the work again, such as a bonus
			found = append(found, evidence.Repeated{Table: p.Table, Column: p.Column, By: round(change(p, 2)), First: round(by)})
		}
	}
	for table := range totals[probeRequests] {
		rows := evidence.Sum{Table: table.Table}
		n := change(rows, 1)
		added := n > 0 && n == change(rows, 2) && n == change(rows, 3) && idle[rows] == 0
		if table == rows && added && !table.InRedis() && !IsRequestLog(table.Table) && t.InComparison(table.Table, "") && !named(found, table.Table) {
			found = append(found, evidence.Repeated{Table: table.Table, By: n, Added: true})
		}
	}
	found = append(found, repeatedInRows(tables, totals[0], t)...)
	slices.SortFunc(found, func(a, b evidence.Repeated) int {
		return cmp.Or(strings.Compare(a.Table, b.Table), strings.Compare(a.Column, b.Column))
	})
	return found
}

// readTotalsAndRows reads the totals, and the rows of small tables. It leaves the rows out if the service runs already: that one may have many, and other users.
func readTotalsAndRows(ctx context.Context, reader *evidence.TotalsReader, t target.Target) (totals evidence.Totals, tables map[string]evidence.Table, err error) {
	if totals, err = reader.Read(ctx); err == nil && !t.Running() {
		tables, err = reader.ReadSmallTables(ctx)
	}
	return totals, tables, err
}

// TakenFromSet tells whether members of a set or a list in Redis were used up, such as codes.
func TakenFromSet(p evidence.Sum, by float64) bool {
	return by < 0 && p.Column != "" && (strings.HasSuffix(p.Table, evidence.Members) || strings.HasSuffix(p.Table, evidence.Items))
}

// named tells whether something was found in a table.
func named(found []evidence.Repeated, table string) bool {
	return slices.ContainsFunc(found, func(r evidence.Repeated) bool { return r.Table == table })
}

// UnclearRepeats says which changes may be harmless, and how to say so. Each table has one line.
func UnclearRepeats(found []evidence.Repeated) (lines []string) {
	for i, r := range found {
		if !r.Counts() || named(found[:i], r.Table) {
			continue
		}
		place := r.Place()
		if named(found[i+1:], r.Table) {
			place = r.Table
		}
		lines = append(lines, fmt.Sprintf("a repeated request left %s. If this should happen only once, the service executes each retry again. If it only counts or logs requests, write not_compared: [%s]", r, place))
	}
	return lines
}

// totalsWithin bounds how long the totals of a running service's database may take.
const totalsWithin = time.Second

// CheckRepeated looks for what a repeated request changes again, before the traffic.
func (r *Client) CheckRepeated(ctx context.Context, live *evidence.Set, doubts *[]string, claimed []string) (err error) {
	if dsn := r.Bed.EvidenceDSN(); dsn != "" && r.Target.Running() { // it may have many rows, and other users
		quick, cancel := context.WithTimeout(ctx, totalsWithin)
		defer cancel()
		if _, err := r.Bed.Stores().ReadTotals(quick); err != nil {
			return ctx.Err()
		}
	}
	endpoint, _ := r.Target.Endpoint(contract.ServiceRoute)
	user, key := r.Bed.Accounts.Users[0], ""
	r.Probe, err = SendProbe(ctx, r.Bed.Stores(), r.Target, func(first bool) (err error) {
		if first {
			if key, err = r.NewKey(ctx, user); err != nil {
				return err
			}
		}
		_, err = r.Ask(ctx, r.Bed.URLs()[0], endpoint, target.Usual, user, key)
		return err
	})
	live.Repeated, r.Bed.Embedded = r.Probe.Repeated, r.Probe.Embedded
	if err == nil {
		live.Refused, err = r.findRefused(ctx, endpoint, user)
	}
	if err == nil {
		live.Keyless, err = r.checkKeyless(ctx, endpoint, user, claimed)
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && !r.Target.Running(): // the user of a running service may not be allowed to read every table
		*doubts = append(*doubts, DescribeMissingTotals(err))
	}
	*doubts = append(*doubts, UnclearRepeats(live.Repeated)...)
	*doubts = append(*doubts, UnclearRefusedChanges(live.Refused)...)
	return nil
}

// findRefused sends two requests that the service refuses, and finds the amounts that both change in the same way. New rows do not count: a refusal may be saved.
func (r *Client) findRefused(ctx context.Context, endpoint *target.Endpoint, user target.Account) (found []evidence.Repeated, err error) {
	if endpoint.RefusedBody.Text == "" || r.Bed.Stores().SQL == "" || r.Target.Evidence.By == target.ByOperation || r.Target.Effects() > 0 {
		return nil, nil
	}
	reader, err := r.Bed.Stores().OpenTotals(ctx)
	if err != nil {
		return nil, err
	}
	defer reader.Close(ctx)
	var totals [3]evidence.Totals
	tables := make([]map[string]evidence.Table, len(totals))
	for n := range totals {
		if n > 0 {
			key, err := r.NewKey(ctx, user)
			if err != nil {
				return nil, err
			}
			if got, err := r.Ask(ctx, r.Bed.URLs()[0], endpoint, target.Refused, user, key); err != nil || got.Status/100 != 4 {
				return nil, err
			}
		}
		if totals[n], tables[n], err = readTotalsAndRows(ctx, reader, r.Target); err != nil {
			return nil, err
		}
	}
	found = takenRows(tables, r.Target)
	for p := range totals[0] {
		first, second, rows := totals[1][p]-totals[0][p], totals[2][p]-totals[1][p], evidence.Sum{Table: p.Table}
		if !p.Moved && p.Days == 0 && IsPossibleAmount(p, r.Target, r.Probe.Repeated) && !totals[0].Equal(p, first, 0, 1) && totals[0].Equal(p, first, second, 1) && totals[0][rows] == totals[2][rows] {
			found = append(found, evidence.Repeated{Table: p.Table, Column: p.Column, By: first})
		}
	}
	slices.SortFunc(found, func(a, b evidence.Repeated) int { return strings.Compare(a.Place(), b.Place()) })
	return found, nil
}

// UnclearRefusedChanges is UnclearRepeats for requests that were refused.
func UnclearRefusedChanges(found []evidence.Repeated) (lines []string) {
	for i, r := range found {
		if !r.Counts() || named(found[:i], r.Table) {
			continue
		}
		changed := fmt.Sprintf("changed %s by %+v", r.Place(), r.By)
		if r.Taken != "" {
			changed = "left " + r.String()
		}
		lines = append(lines, fmt.Sprintf("a request was refused, and %s. If this is money or stock, the service keeps what it has refused. If it only counts or logs requests, write not_compared: [%s]", changed, r.Table))
	}
	return lines
}

func DescribeMissingTotals(err error) string {
	return fmt.Sprintf("could not check whether a repeated request moves money again: reading the totals in the database failed: %v", err)
}

// checkKeyless sends two different requests without a key. It returns the answer to the second one if that was a success, and nothing changed in the database: then
// it may belong to another request.
func (r *Client) checkKeyless(ctx context.Context, endpoint *target.Endpoint, user target.Account, claimed []string) (string, error) {
	dsn := r.Bed.EvidenceDSN()
	if len(claimed) > 0 && !slices.Contains(claimed, contract.KeyMissing.Invariant()) {
		return "", nil
	}
	if dsn == "" || r.Target.Evidence.By == target.ByOperation || r.Target.Effects() > 0 || r.Target.Key.In == target.KeyInPath || endpoint.NoKey {
		return "", nil
	}
	body := func() string {
		r, _ := r.Target.Sent(endpoint, target.Usual, "", target.Values{Key: r.Target.Key.NewKey()}, nil)
		return string(r.Body)
	}
	if first, second := body(), body(); first == second { // without a key, the same request may mean the same payment
		return "", nil
	}
	reader, err := r.Bed.Stores().OpenTotals(ctx)
	if err != nil {
		return "", err
	}
	defer reader.Close(ctx)
	var totals [4]evidence.Totals
	var last Answer
	for n := range totals {
		var err error
		if n > 0 {
			key, err := r.NewKey(ctx, user)
			if err != nil {
				return "", err
			}
			sent := "" // after one request with a key
			if n == 1 {
				sent = key
			}
			if last, err = r.AskAs(ctx, r.Bed.URLs()[0], endpoint, target.Usual, user, key, sent); err != nil || !contract.Success(last.Status) {
				return "", err
			}
		}
		if totals[n], err = reader.Read(ctx); err != nil {
			return "", err
		}
	}
	if maps.Equal(totals[0], totals[1]) || maps.Equal(totals[1], totals[2]) || !maps.Equal(totals[2], totals[3]) {
		return "", nil
	}
	return last.String(), nil
}
