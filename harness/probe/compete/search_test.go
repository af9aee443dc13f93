package compete

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// printer is a Runner for a service that adds the pages of each request to a counter, up to a capacity in its code.
type printer struct {
	Runner
	used, pages, capacity int64
	refusal               int   // the status at the capacity; 201 if only a job looks at it
	sumsRows              bool  // it has no counter, and adds up its rows
	savesPages            bool  // each in a row of its own
	mostPages             int64 // that a request has asked for

	failsIn     int  // the trial, from 1, whose last request gets a 500; 0 for none
	rateLimit   int  // how many requests it takes; 0 for any number
	rateInStore bool // a rewind resets the count of requests
	requests    int
	trials      []string
}

func (p *printer) Service() Service {
	sent := request.Request{Path: "/prints", Body: fmt.Sprintf(`{"pages": %d}`, p.pages)}
	return Service{Requests: [2]request.Request{sent, sent}, Stepless: true}
}

// begin returns the counter and the pages of a request after the edits of a trial.
func (p *printer) begin(t Trial) (used, pages int64) {
	used = p.used
	for _, edit := range t.Edits {
		used = int64(edit.(capture.Set).Numbers["used"])
	}
	return used, gjson.Get(t.Amount.In(p.Service().Requests[0]).Body, "pages").Int()
}

func (p *printer) roomIn(t Trial) int64 {
	used, pages := p.begin(t)
	return (p.capacity-used)/pages - int64(t.Fill)
}

func (p *printer) Run(_ context.Context, t Trial) (Result, error) {
	p.trials = append(p.trials, t.key())
	if p.rateInStore {
		p.requests = 0
	}
	used, pages := p.begin(t)
	p.mostPages = max(p.mostPages, pages)
	r := Result{Played: true}
	for n := 0; n < t.Fill+len(t.Order) && r.successes() == n; n++ {
		status := http.StatusCreated
		p.requests++
		switch {
		case p.rateLimit > 0 && p.requests > p.rateLimit:
			status = http.StatusTooManyRequests
		case len(p.trials) == p.failsIn && n == t.Fill+len(t.Order)-1:
			status = http.StatusInternalServerError
		case t.Duplicate && n > 0:
		case used+pages > p.capacity:
			status = p.refusal
		default:
			used += pages
			r.Rows = append(r.Rows, row("prints", true, `{"id": "p%d", "pages": %d}`, n, pages))
			for page := int64(0); p.savesPages && page < min(pages, 2*manyOperations); page++ {
				r.Rows = append(r.Rows, row("pages", true, `{"id": "p%d-%d"}`, n, page))
			}
		}
		r.Answers = append(r.Answers, serial.Answer{Status: status})
	}
	if !p.sumsRows {
		const team = `{"id": "a", "used": %d}`
		r.Rows = append(r.Rows, row("teams", false, team, p.used), row("teams", true, team, used))
	}
	return r, nil
}

func row(table string, added bool, format string, values ...any) store.RowChange {
	return store.RowChange{Table: table, Key: []string{"id"}, Added: added, Row: fmt.Appendf(nil, format, values...)}
}

func (p *printer) search(ctx context.Context) (state, bool) {
	s := newSession(p, Options{Itself: true})
	if p.refusal != http.StatusCreated {
		return s.findRefusal(ctx, Trial{})
	}
	executed := s.run(ctx, Trial{}.sending(0)).Rows
	watched := s.limitsIn(executed)[:1]
	return experiment{s, watched}.search(ctx, append([]approach{watched[0].narrow(Trial{})}, s.amounts(ctx, Trial{}, executed)...)...)
}

func TestTheSearchLeavesRoomForOneHoweverTheServiceRefuses(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		used, pages := random.Int64N(1000), 1+random.Int64N(900)
		capacity := used + 2*pages + random.Int64N(1<<random.IntN(28))
		for _, refusal := range []int{http.StatusForbidden, http.StatusTooManyRequests, http.StatusCreated} {
			for _, sumsRows := range []bool{false, true} {
				given := printer{used: used, pages: pages, capacity: capacity, refusal: refusal, sumsRows: sumsRows}
				p := given
				near, found := p.search(t.Context())
				if !found || p.roomIn(near.Trial) != 1 || len(p.trials) > 40 {
					t.Fatalf("%+v: found %v, with room for %d, in %d trials", given, found, p.roomIn(near.Trial), len(p.trials))
				}
			}
		}
	}
}

func TestOneFailedRequestDoesNotHideTheLimitOfAJob(t *testing.T) {
	for trial := 2; trial < 30; trial++ {
		p := printer{pages: 5, capacity: 700_000, refusal: http.StatusCreated, failsIn: trial}
		s := newSession(&p, Options{Itself: true})
		watched := s.limitsIn(s.run(t.Context(), Trial{}.sending(0)).Rows)[:1]
		near, found := experiment{s, watched}.search(t.Context(), watched[0].narrow(Trial{}))
		if !found || p.roomIn(near.Trial) != 1 {
			t.Errorf("after a failure in trial %d: found %v, with room for %d", trial, found, p.roomIn(near.Trial))
		}
	}
}

func TestARateLimitIsNoQuota(t *testing.T) {
	for _, inStore := range []bool{false, true} {
		for requests := 1; requests < 40; requests++ {
			p := printer{pages: 5, capacity: math.MaxInt64, rateLimit: requests, rateInStore: inStore}
			near, found := p.search(t.Context())
			if found {
				t.Errorf("a limit of %d requests, in a store: %v, is raced at %+v", requests, inStore, near)
			}
		}
	}
}

func TestARouteWithoutALimitNeedsOneTrialForEachApproach(t *testing.T) {
	p := printer{pages: 5, capacity: math.MaxInt64}
	s := newSession(&p, Options{Itself: true})
	for range 2 { // the second search knows all its results
		_, found := s.findRefusal(t.Context(), Trial{})
		if found || len(p.trials) != 4 {
			t.Errorf("found %v in %d trials, want a few operations, a single one, a far counter and a large amount", found, len(p.trials))
		}
	}
}

func TestAnInterruptedSearchIsAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Run(ctx, &printer{pages: 5}, Options{Itself: true})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

func TestANumberOfRowsToWriteStaysSmall(t *testing.T) {
	for _, pages := range []int64{1, 3} {
		for savesPages, want := range map[bool]int64{true: manyOperations, false: farAway} {
			p := printer{pages: pages, capacity: math.MaxInt64, sumsRows: true, savesPages: savesPages, refusal: http.StatusForbidden}
			if _, found := p.search(t.Context()); found || p.mostPages != want {
				t.Errorf("%d pages, in rows: %v: found %v, and asked for up to %d, want %d", pages, savesPages, found, p.mostPages, want)
			}
		}
	}
}

func TestOnlyTheFirstAndTheLastLineOfAListAreRaised(t *testing.T) {
	sent := request.Request{Body: `{"tip": 9, "lines": [{"n": 1, "cents": 10}, {"n": 2, "cents": 20}, {"n": 3, "cents": 30}, {"n": 4}]}`}
	var got []string
	for _, f := range firstAndLastOfLists(namedFields(sent)) {
		got = append(got, f.Value)
	}
	if slices.Sort(got); !slices.Equal(got, []string{"1", "10", "30", "4", "9"}) {
		t.Errorf("got %q", got)
	}
}
