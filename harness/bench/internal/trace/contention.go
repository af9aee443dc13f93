package trace

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
)

// shownShare is the share of the whole wait from which a statement is listed.
const shownShare = 0.1

// lockingClause matches the queries that lock the rows that they read.
var lockingClause = regexp.MustCompile(` (for (update|no key update|share|key share)|lock in share mode)\b`)

// Contention compares the SQL statements that take locks in groups of duplicates with the same statements in single requests. It returns nil if
// there are none. A statement that no single request sends is compared with its own quickest execution.
func Contention(groups, single []Request, duplicates int, claim ID) *bench.Contention {
	locks := map[string]bool{claim.Text: true}
	for _, r := range slices.Concat(groups, single) {
		for _, s := range r.Steps {
			if known, seen := locks[s.Text]; !known {
				locks[s.Text] = s.writes() || !seen && lockingClause.MatchString(s.Text)
			}
		}
	}
	among, alone := sqlTimes(groups), sqlTimes(single)
	maps.DeleteFunc(among, func(text string, _ []time.Duration) bool { return !locks[text] })
	if len(among) == 0 {
		return nil
	}
	usual := map[string]time.Duration{}
	for text, took := range among {
		usual[text] = cmp.Or(Median(alone[text]), slices.Min(took))
	}
	var waits []time.Duration
	var whole time.Duration
	longer := map[string]time.Duration{}
	for _, g := range groups {
		var wait time.Duration
		var winner *Conn
		for _, s := range slices.SortedStableFunc(slices.Values(g.Steps), func(a, b Step) int { return a.End.Compare(b.End) }) {
			if among[s.Text] == nil {
				continue
			}
			if winner == nil { // it was the first to get a lock
				winner = &s.Conn
			}
			if s.Conn != *winner {
				more := max(0, s.took()-usual[s.Text])
				wait, longer[s.Text] = wait+more, longer[s.Text]+more
			}
		}
		waits, whole = append(waits, wait/time.Duration(duplicates-1)), whole+wait
	}
	c := &bench.Contention{Duplicates: duplicates, Wait: TimesOf(waits)}
	for text, more := range longer {
		if share := float64(more) / float64(max(1, whole)); share >= shownShare {
			c.Statements = append(c.Statements, bench.WaitingStatement{
				Text: text, Claim: text == claim.Text, Alone: usual[text], Times: TimesOf(among[text]), Share: share,
			})
		}
	}
	slices.SortFunc(c.Statements, func(a, b bench.WaitingStatement) int {
		return cmp.Or(cmp.Compare(b.Share, a.Share), cmp.Compare(a.Text, b.Text))
	})
	return c
}

// sqlTimes lists how long each SQL statement took, by its text.
func sqlTimes(requests []Request) map[string][]time.Duration {
	times := map[string][]time.Duration{}
	for _, r := range requests {
		for _, s := range r.Steps {
			if s.isSQL() {
				times[s.Text] = append(times[s.Text], s.took())
			}
		}
	}
	return times
}
