package explore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// Judge judges one schedule by the checks of every run. It reads only the rows that name the schedule's key. Its methods are safe for concurrent use.
type Judge struct {
	Contract contract.Contract
	Queries  evidence.Queries
	DSN      string
	Route    string // id of the contract's route that the requests take
	// Recovery bounds the time from the end of a fault to the last key's final answer. Zero means that keys had no time to settle, so recovery is not
	// judged: a schedule alone is over in milliseconds.
	Recovery time.Duration
	// Patience replaces Recovery for keys that a fault may have left in progress, if it is longer.
	Patience time.Duration
	// Provider is the base URL of the payment provider, whose charges are judged beside the rows; "" if there is none.
	Provider string
	// Once returns the calls to other services since a moment that one key may make only once; nil if there are none to judge.
	Once func(ctx context.Context, since time.Time) ([]string, error)
	// Late is how long after the answers the rows may come; 0 means that they are there.
	// It serves callers without an operation.Runner.
	Late time.Duration
	// Always are the queries that must never return a row. One that has returned a row is not asked again while the row stays, see JudgeAgain.
	Always []evidence.AlwaysQuery
	// Named reads the executions under a name where DSN leads to no PostgreSQL database; nil for Queries.
	Named func(ctx context.Context, name string) ([]evidence.Execution, error)
	// NoExecutions says that no rows show the executions of a key.
	NoExecutions bool
	// Rows is how many rows one execution leaves; 0 for one.
	Rows int
	// Scope is the endpoint of these executions.
	Scope string
	// RowName is the name of a key in rows; nil for the key itself.
	RowName func(key string) string

	assumed assumptions

	mu         sync.Mutex // guards the following
	notChecked []string
	conn       *pgx.Conn
	broken     []evidence.AlwaysQuery // those of Always that have returned a row
	questions  []result.Question      // what schedules have left unknown, such as a key's final answer
	unsettled  map[string]int         // how many schedules have, by the text of the question
	ledger     result.Ledger
}

// Close ends the judge's connection to the database.
func (j *Judge) Close(ctx context.Context) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.conn == nil {
		return nil
	}
	return j.conn.Close(ctx)
}

// SideEffects is what happened to a schedule's key apart from its actors.
type SideEffects struct {
	Plays  []Play          // by others, before
	Events []history.Event // faults, notes
}

// Case judges what the actors did.
func (j *Judge) Case(ctx context.Context, c Case, plays []Play, beside SideEffects) (schedule.Outcome, error) {
	f, out, err := j.Read(ctx, c, plays, beside)
	if err == nil {
		judged := invariant.JudgeSchedule(j.Contract, nil, f)
		j.Note(judged)
		out.Violated = judged.Violated
	}
	return out, err
}

// Read returns the facts of what the actors did, and their outcome without a judgement.
func (j *Judge) Read(ctx context.Context, c Case, plays []Play, beside SideEffects) (f invariant.ScheduleFacts, out schedule.Outcome, err error) {
	succeeded := slices.ContainsFunc(plays, func(p Play) bool {
		return slices.ContainsFunc(p.Sent, func(a Attempt) bool { return contract.Success(a.Status) })
	})
	rows, err := j.read(ctx, c.Key)
	for until := time.Now().Add(j.Late); err == nil && succeeded && len(rows.set.Orders) == 0 && time.Now().Before(until); {
		select {
		case <-time.After(j.Late / 25):
		case <-ctx.Done():
		}
		rows, err = j.read(ctx, c.Key)
	}
	if err == nil {
		rows.set.Always, err = j.readAlways(ctx)
	}
	if err != nil {
		return f, out, err
	}
	if j.Provider != "" {
		if err := rows.addCharges(ctx, j.Provider, c); err != nil {
			return f, out, err
		}
	}
	set := rows.set
	set.Secrets, set.Scanned, err = evidence.ScanSecrets(evidence.RecordBodies(set.Records), []string{c.Token})
	if err != nil {
		return f, out, fmt.Errorf("judge: %w", err)
	}
	operations, events := facts(c, j.Route, slices.Concat(beside.Plays, plays))
	if slices.ContainsFunc(plays, func(p Play) bool { return p.Passed }) { // a request may give up that has lost its lock
		for _, phase := range []string{history.FaultStriking, history.FaultBegan, history.FaultHealing, history.FaultHealed} {
			events = append(events, history.Event{Fault: &history.Fault{ID: 1, Name: "lock-expires", Phase: phase, Hits: 1, Affects: []history.Part{history.PartOther}}})
		}
	}
	f = invariant.ScheduleFacts{Key: c.Key, Operations: operations, Events: slices.Concat(beside.Events, events), Evidence: set, Recovery: max(j.Recovery, j.Patience)}
	out = schedule.Outcome{Record: "none", Rows: rows.text}
	// Executions are counted by distinct orders, or by business audit rows where there is no order.
	distinct := map[string]bool{}
	for _, order := range set.Orders {
		distinct[order.Execution] = true
	}
	if out.Executions = len(distinct); out.Executions == 0 {
		out.Executions = len(set.Audits)
	}
	for _, play := range plays {
		if play.Answer.Unsaved {
			f.Unsaved = append(f.Unsaved, play.Answer.Shown())
		}
		if play.Answer.Class != "" { // see Time
			out.Answers = append(out.Answers, play.Answer.Class)
		}
	}
	slices.Sort(out.Answers)
	var records []string
	for _, record := range set.Records {
		records = append(records, record.Status)
	}
	if len(records) > 0 {
		out.Record = strings.Join(records, "+")
	}

	if j.Once != nil {
		f.Calls, err = j.Once(ctx, c.Made)
	}
	for _, call := range f.Calls {
		out.Rows = append(out.Rows, schedule.Row{Table: "calls", Text: call})
	}
	return f, out, err
}

// Note keeps what the judgement of a schedule has left open, assumed, or not checked.
func (j *Judge) Note(judged invariant.Judgement) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.unsettled == nil {
		j.unsettled = map[string]int{}
	}
	for _, q := range judged.Doubts().All() {
		j.questions = result.AddQuestions(j.questions, q)
		j.unsettled[j.questions[slices.IndexFunc(j.questions, q.Same)].String()]++
	}
	j.ledger = j.ledger.Add(judged.Ledger...)
	j.assumed.add(judged.Assumed...)
	j.notChecked = schedule.AddNew(j.notChecked, judged.NotChecked...)
}

// NotChecked is what the judgements so far have not checked.
func (j *Judge) NotChecked() []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.notChecked
}

// Ledger accounts for the changes of all schedules so far.
func (j *Judge) Ledger() result.Ledger {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.ledger
}

// Doubts are the questions of Unsettled.
func (j *Judge) Doubts() verdict.Doubts {
	j.mu.Lock()
	defer j.mu.Unlock()
	byText := func(a, b result.Question) int { return strings.Compare(a.Text, b.Text) }
	return verdict.Ask(slices.SortedStableFunc(slices.Values(j.questions), byText)...)
}

// facts are the actors' requests in the form that every run records.
func facts(c Case, route string, plays []Play) (operations []history.Operation, events []history.Event) {
	for _, play := range plays {
		if len(play.Sent) == 0 {
			continue
		}
		id := int64(len(operations) + 1)
		first := play.Sent[0]
		operations = append(operations, history.Operation{
			ID: id, Phase: "schedule", Client: int(id) - 1, Route: route, User: c.User, Method: first.Method, Path: first.Path,
			Keys: []string{first.Key}, Key: first.Key, Request: first.Request, Body: []byte(first.Body),
		})
		for n, a := range play.Sent {
			attempt := &history.Attempt{
				Op: id, N: n + 1, Replica: a.Replica, IntendedNS: a.SentNS, SentNS: a.SentNS, DoneNS: a.DoneNS,
				Outcome: history.Returned, Status: a.Shown(), Headers: a.Headers, Marked: a.Marked, Body: a.Answer, Settle: a.Settle,
				RetryAfter: a.retryAfter,
			}
			if a.Status == 0 {
				attempt.Outcome, attempt.Cause = history.Lost, history.CauseReset
			}
			events = append(events, history.Event{Attempt: attempt})
			if took := int64(a.restart); took > 0 {
				note := history.Note{AtNS: a.DoneNS + took, Kind: history.NoteRestarted, TookNS: took}
				events = append(events, history.Event{Note: &note})
			}
		}
	}
	return operations, events
}

func (j *Judge) read(ctx context.Context, key string) (keyRows, error) {
	rows, err := j.readRows(ctx, key)
	orders := rows.set.Orders
	for i := range orders {
		if j.Rows > 1 && orders[i].Execution == orders[i].ID { // it is named after its first row
			orders[i].Execution = orders[i-i%j.Rows].ID
		}
	}
	return rows, err
}

func (j *Judge) readRows(ctx context.Context, key string) (keyRows, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.NoExecutions {
		return keyRows{}, nil
	}
	if j.Named != nil {
		return j.readNamed(ctx, key)
	}
	if j.conn == nil || j.conn.IsClosed() {
		conn, err := pgx.Connect(ctx, j.DSN)
		if err != nil {
			return keyRows{}, fmt.Errorf("judge: %w", err)
		}
		j.conn = conn
	}
	name := key
	if j.RowName != nil {
		name = j.RowName(key)
	}
	rows, err := readKey(ctx, j.conn, j.Queries, name)
	for i := range rows.set.Orders {
		rows.set.Orders[i].Key = key
	}
	return rows, err
}

// savedWithin bounds the look at rows while others are being written.
const savedWithin = time.Second

// Saved tells whether the evidence shows an execution of a key. If it cannot be read, nobody is accused.
func (j *Judge) Saved(ctx context.Context, c Case) bool {
	ctx, cancel := context.WithTimeout(ctx, savedWithin)
	defer cancel()
	rows, err := j.read(ctx, c.Key)
	return err != nil || len(rows.set.Orders) > 0
}

// readNamed reads the executions of a key by Named.
func (j *Judge) readNamed(ctx context.Context, key string) (keyRows, error) {
	name := key
	if j.RowName != nil {
		name = j.RowName(key)
	}
	found, err := j.Named(ctx, name)
	out := keyRows{set: evidence.Set{Schema: evidence.Schema, Orders: []evidence.Order{}}}
	for _, e := range found {
		out.set.Orders = append(out.set.Orders, evidence.Order{
			ID: e.ID, Execution: e.ID, User: 1, Endpoint: j.Scope, Key: key, Columns: e.Columns, Values: e.Values,
		})
		shown := schedule.Row{Table: ownRows, Text: cmp.Or(row(e.Columns).String(), "id "+e.ID)}
		if e.Values != nil {
			shown.Table = e.Columns["table"]
		}
		out.text = append(out.text, shown)
	}
	return out, err
}

// readAlways runs the queries that must never return a row, and sets those aside that have returned one.
func (j *Judge) readAlways(ctx context.Context) ([]evidence.AlwaysRows, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	found, err := j.ask(ctx, j.Always)
	j.Always = nil
	for _, q := range found {
		if q.Count == 0 {
			j.Always = append(j.Always, q.AlwaysQuery)
		} else {
			j.broken = append(j.broken, q.AlwaysQuery)
		}
	}
	return found, err
}

// JudgeAgain takes the queries up again that had returned a row, if what was sent since then has removed it.
func (j *Judge) JudgeAgain(ctx context.Context) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.broken) == 0 {
		return nil
	}
	found, err := j.ask(ctx, j.broken)
	if err != nil {
		return err
	}
	j.broken = nil
	for _, q := range found {
		if q.Count == 0 {
			j.Always = append(j.Always, q.AlwaysQuery)
		} else {
			j.broken = append(j.broken, q.AlwaysQuery)
		}
	}
	return nil
}

// ask runs queries that must never return a row. The caller holds mu.
func (j *Judge) ask(ctx context.Context, queries []evidence.AlwaysQuery) ([]evidence.AlwaysRows, error) {
	if j.Named != nil || j.NoExecutions {
		return evidence.ReadAlways(ctx, j.DSN, queries)
	}
	return evidence.ReadAlwaysOn(ctx, j.conn, queries)
}
