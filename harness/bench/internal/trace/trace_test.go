package trace

import (
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

const ms = time.Millisecond

var zero = time.Unix(1000, 0)

// inOrder makes a request whose steps each take a millisecond, with a millisecond before each and after the last.
func inOrder(steps ...Step) Request {
	r := Request{Sent: zero, Done: zero.Add(time.Duration(2*len(steps)+1) * ms)}
	for i, s := range steps {
		s.Start, s.End = zero.Add(time.Duration(2*i+1)*ms), zero.Add(time.Duration(2*i+2)*ms)
		r.Steps = append(r.Steps, s.normalize())
	}
	return r
}

func sql(text string, inTx bool) Step { return Step{Store: "PostgreSQL", Text: text, InTx: inTx} }

func write(text string, inTx bool) Step {
	return Step{Store: "PostgreSQL", Text: text, InTx: inTx, Wrote: true, Result: "1"}
}

func many(r Request) []Request { return slices.Repeat([]Request{r}, 10) }

func TestTextsLoseTheirValues(t *testing.T) {
	for want, s := range map[string]Step{
		`select a.b, c from "T" where k = ? and n in (?)`: sql(`SELECT a.b,c FROM "T" WHERE k = 'secret' AND n IN (7)`, false),
		"SET lock:?:user": {Store: "Redis", Text: redisText([]string{"set", "lock:0a1b-2c:user", "secret"})},
		"EVALSHA pay:?":   {Store: "Redis", Text: redisText([]string{"evalsha", "abc", "1", "pay:77", "secret"})},
		"AUTH":            {Store: "Redis", Text: redisText([]string{"auth", "secret"})},
	} {
		if got := s.normalize().Text; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyTransactionsThatChangeRowsAndEndWellAreCommits(t *testing.T) {
	for name, c := range map[string]struct {
		r    Request
		want int
	}{
		"autocommit":  {inOrder(write("insert a", false), sql("select 1", false), write("insert b", false)), 2},
		"transaction": {inOrder(sql("begin", true), write("insert a", true), write("insert b", true), sql("commit", false)), 1},
		"read only":   {inOrder(sql("begin", true), sql("select 1", true), sql("commit", false)), 0},
		"rolled back": {inOrder(sql("begin", true), write("insert a", true), sql("ROLLBACK", false)), 0},
		"with":        {inOrder(sql("WITH w AS (INSERT INTO a VALUES (1) RETURNING x) SELECT x FROM w", false)), 1},
	} {
		if got := c.r.commits(); got != c.want {
			t.Errorf("%s: %d commits, want %d", name, got, c.want)
		}
	}
}

func TestAPipelineIsOneRoundTrip(t *testing.T) {
	r := inOrder(Step{Store: "Redis", Text: "GET a"}, Step{Store: "Redis", Text: "GET b"}, Step{Store: "Redis", Text: "GET c"})
	r.Steps[1].Start = r.Steps[0].Start
	if trips, outside := r.roundTrips(), r.outside(); trips != 2 || outside != 3*ms {
		t.Errorf("%d round trips and %v outside of them, want 2 and 3ms", trips, outside)
	}
}

func TestADelayBelongsToItsStatementAmongEqualOnes(t *testing.T) {
	r := inOrder(sql("select 1", false), write("insert a", false), sql("select 2", false))
	r.Steps[2].End = r.Steps[2].End.Add(5 * ms)
	rare := inOrder(sql("set x", false), sql("select 1", false), write("insert a", false), sql("select 2", false))
	got := NewPattern(append(many(r), rare)).Trace(bench.FirstRequest, ID{"PostgreSQL", "insert a", 0})
	if len(got.Statements) != 3 || got.Occasional != 1.0/11 {
		t.Fatalf("%+v", got)
	}
	for i, want := range []time.Duration{ms, ms, 6 * ms} {
		s := got.Statements[i]
		if median, _ := s.Times.Quantile(0.5); (median-want).Abs() > want/100 || s.Claim != (i == 1) {
			t.Errorf("statement %d: %v, claim %v", i+1, median, s.Claim)
		}
	}
}

func TestTheJobsOfAWorkerBelongToNoRequest(t *testing.T) {
	onOther := func(steps ...Step) []Step {
		for i := range steps {
			steps[i].Conn.ID = 9
		}
		return inOrder(steps...).Steps
	}
	idle := onOther(sql("begin", true), sql("set tenant", true), sql("select job", true), sql("rollback", false))
	job := onOther(sql("begin", true), sql("set tenant", true), sql("select job", true), write("insert done", true), sql("commit", false))
	own := inOrder(sql("begin", true), sql("set tenant", true), write("insert job", true), sql("commit", false)).Steps
	if got := WithoutBackground(slices.Concat(own[:2], job, own[2:], idle), idle); !slices.Equal(got, own) {
		t.Errorf("%+v", got)
	}
}

func TestADuplicateRunsLikeAFirstRequestOnlyWithItsStepsAndResults(t *testing.T) {
	read, won, lost := sql("select", false), write("insert a", false), Step{Store: "PostgreSQL", Text: "insert a", Result: "0"}
	firsts := NewPattern(many(inOrder(read, won)))
	for name, c := range map[string]struct {
		r    Request
		want bool
	}{
		"the same":         {inOrder(read, won), true},
		"a new connection": {inOrder(sql("set x", false), read, won), true},
		"another result":   {inOrder(read, lost), false},
		"fewer steps":      {inOrder(read), false},
	} {
		if firsts.Matches(c.r) != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
	if id, _ := firsts.RefusedIn(NewPattern(many(inOrder(read, lost)))); id.Text != "insert a" {
		t.Errorf("the refused write is %q", id.Text)
	}
}

func TestOnlyTheLosersWaitAndOnlyInStatementsThatLock(t *testing.T) {
	single := inOrder(write("insert a", false), sql("select", false))
	step := func(conn uint64, s Step, took time.Duration) Step {
		s.Conn.ID, s.Start, s.End = conn, zero, zero.Add(took)
		return s
	}
	insert, read := single.Steps[0], single.Steps[1]
	group := Request{Steps: []Step{step(2, insert, 9*ms), step(1, insert, 3*ms), step(3, insert, 13*ms), step(2, read, 50*ms)}}
	c := Contention(many(group), many(single), 3, ID{})
	if c.Wait.Max != 10*ms || len(c.Statements) != 1 || c.Statements[0].Text != "insert a" {
		t.Errorf("%+v", c)
	}
}

func TestAHeldStepKeepsItsAnswerUntilTheRelease(t *testing.T) {
	r := &Recorder{running: map[any]Step{}}
	hold, release := r.HoldAfter(ID{"PostgreSQL", "select ?", 1})
	ended := make(chan int, 3)
	go func() {
		for n := range 3 {
			r.begin(n, sql("select 1", false))
			r.end(n, func(*Step) {})
			ended <- n
		}
		close(ended)
	}()
	<-hold.Begun
	if len(ended) != 1 || len(r.Take()) != 2 {
		t.Errorf("%d steps have their answer, want 1", len(ended))
	}
	release()
	for range ended {
	}
	if len(r.Take()) != 1 {
		t.Error("the step after the hold is missing")
	}
}

func redisText(args []string) string {
	return redisstore.At("").Describe(&rediswire.Command{Args: args}).Brief
}
