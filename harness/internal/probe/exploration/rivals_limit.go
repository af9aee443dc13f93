package exploration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file finds the state in which one more operation succeeds, and a second one is refused.

const (
	mostInRow = 16      // operations; a further limit is brought near
	farAway   = 1 << 30 // a number that fits a column of 32 bits
)

// approach changes the state or the request, after a rewind.
type approach func(context.Context) error

// approachLimit makes that state the beginning. It tries more operations, another value in a row that an operation
// moves, and a larger amount. The beginning stays if none of them leads to a refusal. Only counts bound the search.
func (c *requestGroup) approachLimit(ctx context.Context) error {
	if _, err := c.try(ctx, 0); err != nil {
		return err
	}
	s := &limitSearch{requestGroup: c, undone: c.undone}
	for near, most := range s.trials(ctx) {
		fit := s.fit(ctx, near, most)
		if fit == 0 || fit == most {
			continue
		}
		if s.fit(ctx, near, fit-1); s.err != nil {
			break
		}
		return s.beginAtLimit(ctx)
	}
	c.edit = nil
	return errors.Join(cmp.Or(s.err, ctx.Err()), s.x.pins.ReleaseRows(ctx))
}

type limitSearch struct {
	*requestGroup
	undone   []store.RowChange // by one operation
	changes  string            // what the last approach has set, in words; "" for nothing
	unread   bool              // see isLostAfter
	worksOff bool              // see jobTrials
	err      error
}

func (s *limitSearch) send(ctx context.Context, request int) explore.Play {
	if s.worksOff {
		defer s.x.jobs.WorkOff(ctx)
	}
	return s.requestGroup.send(ctx, request)
}

// isPair reports whether the operations are two recorded requests, and not any number of one.
func (s *limitSearch) isPair() bool { return !s.x.opts.rivals.Itself }

// beginAtLimit keeps what the open operation has done, and lets all later ones begin there.
func (s *limitSearch) beginAtLimit(ctx context.Context) error {
	s.changed, s.atLimit = false, true
	s.assumeChanges()
	err := s.x.pins.Unpin(ctx)
	if err == nil {
		_, err = s.x.ops.End(ctx, operation.Together, s.sentSoFar())
	}
	if err := errors.Join(err, s.x.pins.ReleaseRows(ctx)); err != nil {
		return err
	}
	return s.x.pins.Pin(ctx)
}

func (s *limitSearch) assumeChanges() {
	if s.changes != "" {
		s.x.judge.Note(invariant.Judgement{Assumed: []string{s.changes + ", which brings a limit near, can also come about in use"}})
	}
}

// fit counts the operations that succeed in a row, up to most. What only a rate limit ends counts as most.
func (s *limitSearch) fit(ctx context.Context, near approach, most int) int {
	for range 2 { // the second time, the process may be new
		n, limited := s.countFit(ctx, near, most)
		if !limited {
			return n
		}
		s.passRateLimit()
		if s.x.ops.Waits().Allowance <= most {
			break
		}
	}
	return most
}

func (s *limitSearch) passRateLimit() {
	s.x.rateLimit.PassLimit()
	s.x.limit.Renew()
}

// countFit is 0 for a pair unless each of the two succeeds alone.
func (s *limitSearch) countFit(ctx context.Context, near approach, most int) (n int, limited bool) {
	if !s.isPair() {
		return s.countInOrder(ctx, near, make([]int, most))
	}
	n, limited = s.countInOrder(ctx, near, []int{0, 1}[:most])
	if n != 1 || limited {
		return n, limited
	}
	return s.countInOrder(ctx, near, []int{1})
}

func (s *limitSearch) countInOrder(ctx context.Context, near approach, order []int) (n int, limited bool) {
	if _, err := s.fresh(ctx); err != nil {
		s.err = err
		return 0, false
	}
	s.edit, s.changes = nil, ""
	if near(ctx) != nil {
		return 0, false
	}
	keys, seeds := slices.Clone(s.keys), slices.Clone(s.seeds)
	defer func() { s.keys, s.seeds = keys, seeds }()
	for ; n < len(order); n++ {
		if !s.isPair() {
			s.renewFirst()
		}
		switch status := s.send(ctx, order[n]).Answer.Status; {
		case status == http.StatusTooManyRequests:
			return n, true
		case status == 0 && s.changes != "":
			s.err = errors.Join(s.err, s.x.replaceServers(ctx))
			return n, false
		case !contract.Success(status):
			return n, false
		}
	}
	return n, false
}

// renewFirst makes the first request a new operation.
func (s *limitSearch) renewFirst() {
	s.keys[0] = s.of[0].Key.NewKey()
	if !s.of[0].SetupUsesUnique() {
		s.seeds[0] = s.keys[0]
	}
}

func (s *limitSearch) goesOn(ctx context.Context) bool {
	return s.err == nil && ctx.Err() == nil
}

func unchanged(context.Context) error { return nil }

// trials has each approach, with the most operations that follow it. The last one walks all the way.
func (s *limitSearch) trials(ctx context.Context) func(yield func(approach, int) bool) {
	return func(yield func(approach, int) bool) {
		most := mostInRow
		if s.isPair() {
			most = len(s.names)
		}
		for near := range s.approaches(ctx) {
			if !yield(near, most) {
				return
			}
		}
		if s.mayHaveFarLimit(ctx) {
			yield(unchanged, mostToFarLimit)
		}
	}
}

func (s *limitSearch) approaches(ctx context.Context) func(yield func(approach) bool) {
	return func(yield func(approach) bool) {
		if !yield(unchanged) {
			return
		}
		for _, n := range s.movedNumbers() {
			if len(s.x.bed.Target.AlwaysQueries()) > 0 || math.Abs(n.value) >= farAway { // a query may tie it to other rows
				continue
			}
			set := func(value int64) approach {
				return func(ctx context.Context) error { return s.set(ctx, n, float64(value)) }
			}
			far := int64(math.Copysign(farAway, n.Step()))
			if !s.goesOn(ctx) || n.Step() < 0 && s.fit(ctx, set(int64(math.Ceil(-n.Step()))), 2) == 1 && !yield(set(int64(math.Ceil(-n.Step())))) {
				return
			}
			if last, found := s.bisect(ctx, int64(n.value), far, s.succeedsWith(ctx, set), halfway); found && !yield(set(last)) {
				return
			}
		}
		if s.isPair() { // a position means something else in each body
			return
		}
		for position, amount := range s.amounts() {
			ask := s.asking(position, amount)
			if last, found := s.bisect(ctx, max(amount, 1), farAway, s.succeedsWith(ctx, ask), byRatio); found && !yield(ask(last)) {
				return
			}
		}
	}
}

// asking replaces an amount in the request.
func (s *limitSearch) asking(position int, amount int64) func(int64) approach {
	return func(value int64) approach {
		return func(context.Context) error {
			s.changes = fmt.Sprintf("a request with the amount %d in place of %d", value, amount)
			s.edit = func(body string) string { return withNumber(body, position, value) }
			return nil
		}
	}
}

func (s *limitSearch) succeedsWith(ctx context.Context, with func(int64) approach) func(int64) bool {
	return func(value int64) bool { return s.fit(ctx, with(value), 1) == 1 }
}

// bisect finds the value nearest to far with which an operation still works. between has none left if it returns good.
func (s *limitSearch) bisect(ctx context.Context, good, far int64, works func(int64) bool, between func(good, far int64) int64) (last int64, found bool) {
	if !s.goesOn(ctx) || works(far) {
		return 0, false
	}
	for middle := between(good, far); middle != good && s.goesOn(ctx); middle = between(good, far) {
		if works(middle) {
			good = middle
		} else {
			far = middle
		}
	}
	return good, s.goesOn(ctx)
}

func halfway(good, far int64) int64 { return good + (far-good)/2 }

// byRatio ends a tenth short of the largest amount. Two such amounts do not fit either.
func byRatio(good, far int64) int64 {
	if far-good <= good/10 {
		return good
	}
	return min(max(int64(math.Sqrt(float64(good)*float64(far))), good+1), far-1)
}

// numberInBody matches a value of JSON or of a form that is a number. Its groups are its name, and its whole part.
var numberInBody = regexp.MustCompile(`(\w+)(?:"\s*:\s*"?|=)(\d{1,9})(?:\.\d+)?(?:["&,}\s]|$)`)

var namesRow = regexp.MustCompile(`(?i:^id|_id)$|[a-z]I[dD]$`)

// amounts lists the numbers of the request that a new row holds, by their positions. Ids are none: one that no row has
// may end the service.
func (s *limitSearch) amounts() func(yield func(int, int64) bool) {
	return func(yield func(int, int64) bool) {
		body := s.endpoints[0].Render(target.Usual, s.values(0)).Body
		for position, m := range numberInBody.FindAllStringSubmatch(string(body), -1) {
			inRow := regexp.MustCompile(`:\s*"?-?` + m[2] + `\b`)
			saved := slices.ContainsFunc(s.undone, func(r store.RowChange) bool { return r.Added && inRow.Match(r.Row) })
			if amount, _ := strconv.ParseInt(m[2], 10, 64); saved && !namesRow.MatchString(m[1]) && !yield(position, amount) {
				return
			}
		}
	}
}

func withNumber(body string, position int, value int64) string {
	if all := numberInBody.FindAllStringSubmatchIndex(body, -1); position < len(all) {
		return body[:all[position][4]] + strconv.FormatInt(value, 10) + body[all[position][5]:]
	}
	return body
}
