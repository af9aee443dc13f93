package compete

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/target"
)

// handler is a route or a job in two parts. The first part only reads, and returns the second part, which is atomic and
// returns the status. In a race, both first parts run before both second parts, unless they take the same lock.
type handler func(*call) (rest func() int)

// call is one request to a handler.
type call struct {
	tables
	key    string
	user   int
	body   gjson.Result
	locks  []string
	steps  []schedule.Step
	before func(Rows, []schedule.Step) // each step; it may be nil
}

// step shows a statement to a trace.
func (c *call) step(s schedule.Step) {
	if c.before != nil {
		c.before(c.tables, c.steps)
	}
	c.steps = append(c.steps, s)
}

// use is a step on one row.
func (c *call) use(as schedule.Access, table, id string) {
	uses := []schedule.Use{{Of: table, Rows: id, As: as}}
	c.step(schedule.Step{SQL: fmt.Sprint("access ", as, " to ", table), Footprint: schedule.Footprint{Uses: uses}})
}

func (c *call) lock(table, id string) {
	c.use(schedule.Deletes, table, id)
	c.locks = append(c.locks, table+" "+id)
}

// library is a Runner for one handler and some tables in memory. It starts no process, and waits for nothing.
type library struct {
	Runner
	data      tables // at the start of each trial
	body      string
	handler   handler
	users     int
	byJob     bool              // each request succeeds, and the handler is its job
	failsOnce bool              // the first request that follows another one gets a 500
	check     func(tables) bool // a constraint, which refuses an edit; it may be nil
	always    func(tables) bool // a rule of the target file; it may be nil

	harm    string   // the rows after a wrong race of requests, or the wrong total after a race of jobs
	totals  []string // for which jobs have raced
	assumed []string
	filled  int // how many operations Keep has left in the data
}

var packer = &explore.Job{Polls: true, Instances: 2}

func (l *library) Service() Service {
	sent := request.Request{Path: "/loans", Body: l.body}
	s := Service{Target: target.Target{Version: target.Version}, Requests: [2]request.Request{sent, sent}, Users: l.users}
	if l.byJob {
		s.Jobs = []*explore.Job{packer}
		s.WorksAfterAnswer = true
		s.Slow = true
		s.Target.Rewind = "stores"
	}
	if l.always != nil {
		s.Target.Always = "SELECT 1 FROM holds"
	}
	return s
}

func (l *library) Rows(context.Context) (Rows, error) { return l.data, nil }

func (l *library) Assume(text string) { l.assumed = append(l.assumed, text) }

// begin returns a copy of the data with the edits of a trial; nil if the constraint refuses an edit.
func (l *library) begin(t Trial) tables {
	db := l.data.clone()
	for _, edit := range t.Edits {
		db.edit(edit)
		if l.check != nil && !l.check(db) {
			return nil
		}
	}
	return db
}

// calls makes the requests of a trial, in the order of sending.
func (l *library) calls(db tables, t Trial) (calls []*call) {
	for n, which := range slices.Concat(make([]int, t.Fill), t.Order) {
		c := &call{tables: db, key: fmt.Sprint("key-", which)}
		switch {
		case t.Duplicate:
			c.key = "key-0"
		case n < t.Fill:
			c.key = fmt.Sprint("filler-", l.filled+n)
		}
		sent := t.Amount.In(l.Service().Requests[which])
		if which == 1 {
			sent = t.Vary.In(sent)
			c.user = t.Vary.User
		}
		c.body = gjson.Parse(sent.Body)
		calls = append(calls, c)
	}
	return calls
}

// answer gives each refusal a value of its own, as the id of a trace is.
func (l *library) answer(c *call, status int) serial.Answer {
	if l.byJob || status == http.StatusOK {
		return serial.Answer{Status: http.StatusOK}
	}
	return serial.Answer{Status: status, Busy: status == http.StatusConflict, Values: map[string]string{"error": "refused", "trace": c.key}}
}

// inTurn plays a trial, and also returns the data that it leaves.
func (l *library) inTurn(t Trial, before func(Rows, []schedule.Step)) (Result, tables) {
	db := l.begin(t)
	if db == nil {
		return Result{}, nil
	}
	r := Result{Played: true}
	for n, c := range l.calls(db, t) {
		if l.failsOnce && n > 0 {
			l.failsOnce = false
			r.Answers = append(r.Answers, serial.Answer{Status: http.StatusInternalServerError})
			break
		}
		c.before = before
		r.Answers = append(r.Answers, l.answer(c, l.handler(c)()))
		r.Steps = c.steps
		if !r.last().IsSuccess() && !t.Duplicate {
			break
		}
	}
	r.Rows = db.since(l.data)
	r.Harmful = t.CheckRules && l.breaksRule(db)
	return r, db
}

func (l *library) breaksRule(db tables) bool { return l.always != nil && !l.always(db) }

// atOnce lets both requests read before either of them writes.
func (l *library) atOnce(t Trial) (Result, tables) {
	db := l.begin(t)
	calls := l.calls(db, t)
	first := l.handler(calls[0])
	second := l.handler(calls[1])
	if slices.ContainsFunc(calls[0].locks, func(lock string) bool { return slices.Contains(calls[1].locks, lock) }) {
		return l.inTurn(t, nil)
	}
	answers := []serial.Answer{l.answer(calls[0], first()), l.answer(calls[1], second())}
	return Result{Played: true, Answers: answers, Rows: db.since(l.data)}, db
}

func (l *library) Run(_ context.Context, t Trial) (Result, error) {
	r, _ := l.inTurn(t, nil)
	r.Steps = nil
	return r, nil
}

func (l *library) Trace(_ context.Context, t Trial, before func(Rows, []schedule.Step)) (Result, error) {
	r, _ := l.inTurn(t, before)
	return r, nil
}

func (l *library) TraceJobs(_ context.Context, before func(Rows, *explore.Job)) error {
	before(l.data, packer)
	return nil
}

func (l *library) Keep(_ context.Context, t Trial) error {
	_, l.data = l.inTurn(t, nil)
	l.filled += t.Fill
	return nil
}

// Race compares the number of successes, and the rows that were there before.
func (l *library) Race(_ context.Context, t Trial) (goOn bool, _ error) {
	describe := func(r Result) string {
		text := fmt.Sprint(r.successes(), " succeed")
		for old, now := range r.Rows.Updates {
			text += fmt.Sprintf(", %s %s", old.Table, now)
		}
		return text
	}
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		usual, _ := l.inTurn(t.sending(order...), nil)
		raced, db := l.atOnce(t.sending(order...))
		if describe(raced) != describe(usual) || l.breaksRule(db) {
			l.harm = describe(raced)
			return false, nil
		}
	}
	return true, nil
}

func (l *library) RaceJobs(_ context.Context, t Trial, race JobRace) (goOn bool, _ error) {
	l.totals = schedule.AddNew(l.totals, race.Places...)
	raced, _ := l.atOnce(t.sending(0, 1))
	l.harm = race.Wrong(raced.Rows)
	return l.harm == "", nil
}

func (l *library) RaceFor(_ context.Context, t Trial, shows func(Result) bool) (duty.Raised, error) {
	raced, _ := l.atOnce(t.sending(0, 1))
	if shows(raced) {
		return duty.Raced, nil
	}
	return duty.Held, nil
}

// compete plays the whole stage.
func (l *library) compete(t *testing.T, o Options) Outcome {
	t.Helper()
	outcome, err := Run(t.Context(), l, o)
	if err != nil {
		t.Fatal(err)
	}
	return outcome
}

// assumes reports whether one of the assumptions begins with a text.
func (l *library) assumes(text string) bool {
	return slices.ContainsFunc(l.assumed, func(assumed string) bool { return strings.HasPrefix(assumed, text) })
}
