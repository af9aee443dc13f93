package reports

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/reports/wording"
)

const (
	lookSQL   = "\nSELECT EXISTS (\n    SELECT 1 FROM idempotency_keys\n    WHERE idem_key = $1 AND scope_user_id IS NOT DISTINCT FROM $2\n)"
	claimSQL  = "INSERT INTO idempotency_keys (idem_key, scope_user_id, scope_endpoint, request_hash)\nVALUES ($1, $2, $3, $4)\nON CONFLICT DO NOTHING"
	actSQL    = "begin; UPDATE accounts SET cash_balance = cash_balance + $2::numeric WHERE user_id = $1 AND cash_balance + $2::numeric >= 0; INSERT INTO paper_orders (user_id, symbol, side, quantity) VALUES ($1, 'A;B', $3, $4)"
	markupSQL = "SELECT '<script>alert(1)</script>' /* \u202e */"
)

func step(actor int, kind schedule.Kind, sql string) schedule.Step {
	return schedule.Step{Actor: actor, Conn: 1, Kind: kind, SQL: sql}
}

// racedSchedule has all that a drawing can show: a statement that stays uncommitted, two that wait and go on, a batch, an error, an
// answer of each colour, what made it wrong, and text that wants to be markup.
func racedSchedule() *schedule.Schedule {
	look, run, done := step(0, schedule.Statement, lookSQL), step(1, schedule.Execute, claimSQL), step(1, schedule.Commit, claimSQL)
	wait, late := step(0, schedule.Execute, claimSQL), step(2, schedule.Execute, claimSQL)
	act, end := step(1, schedule.Statement, actSQL), step(1, schedule.Statement, "commit")
	odd := step(2, schedule.Statement, markupSQL)
	odd.Params = []string{"$1 = 'ACME'"}
	ended := func(s schedule.Step, tags ...string) schedule.Ended {
		return schedule.Ended{Step: s, End: "answered", Tags: tags}
	}
	return &schedule.Schedule{
		Schema: schedule.Schema, Name: "sample: 3 × order", Actors: []string{"request 1", "request 2", "cleanup"}, Preemptions: 2, Breaks: 8,
		Steps: []schedule.Taken{
			{Step: look, Ended: []schedule.Ended{ended(look, "SELECT 1")}},
			{Step: run, Switch: true, Ended: []schedule.Ended{ended(run, "INSERT 0 1")}},
			{Step: wait, Switch: true, Blocked: []schedule.Blocked{{Step: wait, On: []int{1}}}},
			{Step: odd, Ended: []schedule.Ended{ended(odd, "SELECT 1")}, Blocked: []schedule.Blocked{{Step: wait, On: []int{1}}}},
			{Step: late, Blocked: []schedule.Blocked{{Step: wait, On: []int{1}}, {Step: late, On: []int{1, 0}}}},
			{Step: act, Ended: []schedule.Ended{ended(act, "BEGIN", "UPDATE 1", "INSERT 0 1")}, Blocked: []schedule.Blocked{{Step: wait, On: []int{1}}, {Step: late}}},
			{
				Step: done, Ended: []schedule.Ended{ended(done), {Step: wait, End: "answered", Code: "40001"}, {Step: late, End: "withheld"}},
				Answers: []schedule.Answer{{Actor: 0, Status: 503, Class: "store-down"}, {Actor: 2, Class: "lost"}},
			},
			{Step: end, Ended: []schedule.Ended{ended(end, "COMMIT")}, Answers: []schedule.Answer{{Actor: 1, Status: 201, Class: "fresh"}}},
		},
		Outcome: racedOutcome(),
	}
}

func racedOutcome() schedule.Outcome {
	return schedule.Outcome{
		Executions: 2, Answers: []string{"fresh", "lost", "store-down"}, Record: "completed+completed",
		Violated: []schedule.Violation{{Invariant: "at-most-once", Sentence: "Key k of user 1 on POST /orders was executed 2 times: orders 1 and 2."}},
		Rows:     []schedule.Row{{Table: "order", Text: "id 1, status filled"}, {Table: "order", Text: "id 2, status filled"}},
	}
}

func racedResult() schedule.Result {
	s := racedSchedule()
	return schedule.Result{
		Name: s.Name, Actors: s.Actors, Preemptions: 2, Schedules: 1234, Redundant: 7, Reduced: true, Steps: 9, Violating: 1, First: 1234,
		Outcomes: []schedule.OutcomeCount{{Outcome: schedule.Outcome{Executions: 1, Answers: []string{"fresh"}, Record: "completed"}, Count: 1233}, {Outcome: s.Outcome, Count: 1}},
		Open:     []string{"the server sent other statements when a schedule was repeated: after 3 steps, before:\n0/1 <select>\nnow:\n0/1 insert"},
		Took:     1500 * time.Millisecond, Schedule: s,
		Command: "idemstorm explore --variant sample --requests 3", Reproduce: "idemstorm explore --replay 'a folder/schedule.json'",
	}
}

func orderedResult() schedule.Result {
	return schedule.Result{
		Name: "reference: 2 × order, duplicates", Actors: []string{"request 1", "request 2"}, Complete: true, Preemptions: schedule.Unbounded,
		Schedules: 44, Redundant: 5, Reduced: true, Steps: 11, Took: time.Second, Command: "idemstorm explore",
		Outcomes: []schedule.OutcomeCount{{Outcome: schedule.Outcome{Executions: 1, Answers: []string{"fresh", "replay"}, Record: "completed"}, Count: 44}},
	}
}

func crashedResult() schedule.CrashResult {
	claim, commit, end := step(0, schedule.Execute, claimSQL), step(0, schedule.Commit, claimSQL), step(0, schedule.Statement, "commit")
	r := schedule.CrashResult{Name: "sample, crash points", Actors: []string{"request 1"}, Steps: []schedule.Step{claim, commit, end}, Violating: 1, Took: 8 * time.Second, Command: "idemstorm explore --crash-points"}
	for i, s := range r.Steps {
		for _, fault := range []string{"cut-before", "cut-after", "kill-server"} {
			p := schedule.CrashPoint{
				Step: i + 1, Kind: s.Kind, SQL: s.SQL, Fault: fault, Story: "the connection breaks", Saw: "failed", Final: "fresh", Tries: 2,
				Outcome: schedule.Outcome{Executions: 1, Record: "completed"},
			}
			if fault == "cut-after" && i == 2 {
				p.Final, p.Outcome = "previous-failed", racedOutcome()
			}
			if fault != "kill-server" || i < 2 {
				r.Points = append(r.Points, p)
			}
		}
	}
	r.Open = []string{"kill-server: the request did not come to step 3 as it did before"}
	return r
}

// lostResult is a violation of serial behaviour, and pairsResult a list with it.
func lostResult() schedule.Result {
	read, write := step(0, schedule.Statement, "SELECT balance FROM accounts"), step(1, schedule.Execute, "UPDATE accounts SET balance = $1")
	held := schedule.Outcome{Answers: []string{"200", "402"}, Serial: &schedule.Comparison{As: "refund, then capture"}}
	lost := schedule.Outcome{
		Answers:  []string{"200", "503"},
		Violated: []schedule.Violation{{Invariant: "serializable", Sentence: "Refund and capture saw a balance of 100: accounts 1 ends at 50, but every serial order ends at 0."}},
		Serial: &schedule.Comparison{Damage: schedule.WrongAmounts, Amount: 50, Orders: []string{"refund, then capture", "capture, then refund", "capture", "no request"}, Lines: []schedule.ComparisonLine{
			{What: "answer to refund", Here: "200 left 50", Then: []string{"200 left 50", "200 left 0", "not sent", "not sent"}},
			{What: "accounts 1: balance (was 100)", Here: "50", Then: []string{"0", "0", "0", "100"}, Differs: true},
		}},
	}
	return schedule.Result{
		Name: "shop: refund and capture", Actors: []string{"refund", "capture"}, Preemptions: schedule.Unbounded, Schedules: 3, Steps: 2, Violating: 1, First: 3, Took: time.Second,
		Outcomes: []schedule.OutcomeCount{{Outcome: held, Count: 2}, {Outcome: lost, Count: 1}},
		Schedule: &schedule.Schedule{Name: "shop: refund and capture", Actors: []string{"refund", "capture"}, Steps: []schedule.Taken{{Step: read}, {Step: write}}, Breaks: 2, Outcome: lost},
	}
}

func pairsResult() schedule.Pairs {
	held := orderedResult()
	open := schedule.Result{Open: []string{"stopped at the limit of 1m0s"}}
	p := schedule.Pairs{Name: "shop: every pair of endpoints", Command: "idemstorm explore shop.yaml --all-pairs", Pairs: []schedule.Pair{
		{Endpoints: []string{"capture", "capture"}, Dir: "capture+capture", Result: held},
		{Endpoints: []string{"capture", "<void>"}, Dir: "void", Result: open},
		{Endpoints: []string{"refund", "capture"}, Dir: "refund+capture", Result: lostResult()},
	}}
	p.Rank()
	return p
}

// explorations are the pages on explorations, by the name of their golden files.
var explorations = map[string]func(io.Writer) error{
	"raced.html":   func(w io.Writer) error { return html.WriteExplorationHTML(w, racedResult()) },
	"ordered.html": func(w io.Writer) error { return html.WriteExplorationHTML(w, orderedResult()) },
	"unplayed.html": func(w io.Writer) error {
		return html.WriteExplorationHTML(w, schedule.Result{Preemptions: 2, Open: []string{"interrupted"}})
	},
	"crashed.html": func(w io.Writer) error { return html.WriteCrashHTML(w, crashedResult()) },
	"raced.txt":    func(w io.Writer) error { return terminal.WriteSchedule(w, racedSchedule()) },
	"lost.html":    func(w io.Writer) error { return html.WriteExplorationHTML(w, lostResult()) },
	"lost.txt":     func(w io.Writer) error { return terminal.WriteSchedule(w, lostResult().Schedule) },
	"pairs.html":   func(w io.Writer) error { return html.WritePairsHTML(w, pairsResult()) },
	"pairs.txt":    func(w io.Writer) error { return terminal.WritePairs(w, pairsResult()) },
	"crashed.txt":  func(w io.Writer) error { return terminal.WriteCrashes(w, crashedResult()) },
}

func TestExplorationsAreShownAsBefore(t *testing.T) {
	for name, write := range explorations {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			t.Fatal(err)
		}
		compare(t, name, b.String())
	}
}

func TestThePageSaysTheVerdictBeforeTheCommandBeforeTheCounterexample(t *testing.T) {
	var b bytes.Buffer
	if err := html.WriteExplorationHTML(&b, racedResult()); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	for _, want := range []string{
		"failed", "1 of 1234 schedules break an invariant", "a folder/schedule.json",
		"INSERT INTO idempotency_keys", "waits for request 2, request 1", "✗ does the harm", "id 2, status filled", "All steps with their whole statements", "1,233", "others with the same result as one of them were left out", "&lt;select&gt;",
	} {
		at := strings.Index(page, want)
		if at < 0 {
			t.Fatalf("%q is not on the page, or comes too early", want)
		}
		page = page[at:]
	}
}

// A drawing's text must be readable for any schedule: labels do not overlap or leave the drawing.
func TestLabelsOfADrawingNeverOverlap(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		view := model.NewScheduleView(model.EscapeResult(anySchedule(rt)))
		for _, d := range []html.ScheduleDrawing{html.NewScheduleDrawing(view, html.WideWidth), html.NewScheduleDrawing(view, html.NarrowWidth)} {
			boxes := labelBoxes(d)
			for i, a := range boxes {
				if a.X < 0 || a.X+a.W > d.Width || a.Y < 0 || a.Y+a.H > d.Height {
					rt.Fatalf("%q lies beyond the drawing of %v × %v: %+v", a.Class, d.Width, d.Height, a)
				}
				for _, b := range boxes[:i] {
					if a.X < b.X+b.W && b.X < a.X+a.W && a.Y < b.Y+b.H && b.Y < a.Y+a.H {
						rt.Fatalf("%q lies over %q", a.Class, b.Class)
					}
				}
			}
		}
	})
}

// labelBoxes gives the room that each text takes, with the text as its class.
func labelBoxes(d html.ScheduleDrawing) (out []html.Rect) {
	for _, l := range d.Labels {
		text := l.Head + l.Text
		a := html.Rect{X: l.X, Y: l.Y - 11, W: model.Pixels(html.TextWidth(text)), H: 14, Class: text}
		if l.Anchor == "end" {
			a.X -= a.W
		}
		if text != "" {
			out = append(out, a)
		}
	}
	for _, b := range d.Boxes {
		if w := model.Pixels(html.TextWidth(b.Number)); b.Number != "" {
			out = append(out, html.Rect{X: b.NumberX - w/2, Y: b.NumberY - 11, W: w, H: 14, Class: b.Number})
		}
	}
	return out
}

// anySchedule draws steps that end and wait at will.
func anySchedule(t *rapid.T) *schedule.Schedule {
	s := &schedule.Schedule{Actors: rapid.SliceOfN(rapid.String(), 1, 5).Draw(t, "actors")}
	actor := rapid.IntRange(0, len(s.Actors)-1)
	sql := rapid.OneOf(rapid.SampledFrom([]string{lookSQL, claimSQL, actSQL, markupSQL, "", "commit", "SELECT ('"}), rapid.StringMatching(`[a-zA-Z ;,()'"*$\n-]{0,300}`))
	var steps []schedule.Step
	for range rapid.IntRange(0, 12).Draw(t, "steps") {
		taken := schedule.Taken{Step: schedule.Step{
			Actor: actor.Draw(t, "actor"), Kind: rapid.SampledFrom([]schedule.Kind{schedule.Statement, schedule.Execute, schedule.Commit}).Draw(t, "kind"), SQL: sql.Draw(t, "sql"),
			Params: rapid.SliceOfN(rapid.String(), 0, 2).Draw(t, "params"),
		}}
		steps = append(steps, taken.Step)
		for range rapid.IntRange(0, 3).Draw(t, "events") {
			of := rapid.SampledFrom(steps).Draw(t, "of")
			switch rapid.IntRange(0, 2).Draw(t, "event") {
			case 0:
				taken.Ended = append(taken.Ended, schedule.Ended{Step: of, End: "answered", Tags: rapid.SliceOfN(rapid.String(), 0, 5).Draw(t, "tags"), Code: rapid.StringN(0, 9, 9).Draw(t, "code")})
			case 1:
				taken.Blocked = append(taken.Blocked, schedule.Blocked{Step: of, On: rapid.SliceOfN(actor, 0, 3).Draw(t, "on")})
			case 2:
				taken.Answers = append(taken.Answers, schedule.Answer{Actor: of.Actor, Status: rapid.IntRange(0, 999).Draw(t, "status"), Class: rapid.String().Draw(t, "class")})
			}
		}
		s.Steps = append(s.Steps, taken)
	}
	s.Breaks = rapid.IntRange(0, len(s.Steps)).Draw(t, "breaks")
	return s
}

func TestLongSQLIsShortenedToItsVerbsAndTables(t *testing.T) {
	for sql, want := range map[string]string{
		claimSQL: "INSERT INTO idempotency_keys (…) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING",
		lookSQL:  "SELECT EXISTS (SELECT 1 FROM idempotency_keys WHERE idem_key = $1 AND scope_user_id IS NOT DISTINCT FROM $2)",
		actSQL:   "begin|UPDATE accounts SET cash_balance = cash_balance + $2::numeric WHERE user_id = $1 AND cash_balance + $2::numeric >= 0|INSERT INTO paper_orders (…) VALUES ($1, 'A;B', $3, $4)",
		"WITH found AS (SELECT id, idem_key, request_hash, status FROM keys WHERE id = now()) SELECT * FROM found": "WITH found AS (SELECT … FROM keys WHERE id = now()) SELECT * FROM found",
		"SELECT ')' , \"a;b\" -- why; not\n FROM t; ;":                                                             `SELECT ')' , "a;b" FROM t`,
		"SELECT (((": "SELECT (((",
		"'":          "'",
		"":           "",
	} {
		if got := strings.Join(wording.ShortSQL(sql), "|"); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", sql, got, want)
		}
	}
}
