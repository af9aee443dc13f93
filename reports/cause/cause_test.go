package cause

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// play reads steps such as "2t INSERT INTO a => INSERT 0 1". The number is the request. After it, t means in a
// transaction, r Redis, m MySQL, h a call, e an expiry, and b that the step has to wait.
func play(invariant string, lines ...string) *schedule.Schedule {
	s := &schedule.Schedule{Actors: []string{"request 1", "request 2", "time"}, Breaks: len(lines)}
	s.Outcome.Violated = []schedule.Violation{{Invariant: invariant}}
	for _, line := range lines {
		head, rest, _ := strings.Cut(line, " ")
		sql, tag, _ := strings.Cut(rest, " => ")
		step := schedule.Step{
			Actor: int(head[0] - '1'), Kind: schedule.Statement, SQL: sql, InTransaction: strings.Contains(head, "t"),
			Store:  map[byte]schedule.Store{'r': schedule.Redis, 'm': schedule.MySQL, 'h': schedule.HTTP}[head[len(head)-1]],
			Writes: !strings.HasPrefix(sql, "SELECT") && !strings.HasPrefix(sql, "GET"),
		}
		if strings.Contains(head, "e") {
			step.Kind = schedule.Expire
		}
		taken := schedule.Taken{Step: step, Ended: []schedule.Ended{{Step: step, Tags: []string{tag}, Rows: 1}}}
		if column, text, isValue := strings.Cut(tag, " = "); isValue {
			v, e := &schedule.Values{Columns: []string{column}, Rows: [][]string{{text}}}, &taken.Ended[0]
			if e.Read = v; step.Writes {
				e.Read, e.Wrote = nil, v
			}
		}
		if tag == "23505" {
			taken.Ended[0].Code, taken.Answers = tag, []schedule.Answer{{Actor: step.Actor, Status: 500}}
		}
		if strings.Contains(head, "b") {
			taken.Blocked = []schedule.Blocked{{Step: step}}
		}
		s.Steps = append(s.Steps, taken)
	}
	return s
}

const (
	look     = ` SELECT id FROM "orders" WHERE note = 'from x; y' => SELECT 0`
	order    = ` INSERT INTO "orders" VALUES ($1)`
	debit    = " UPDATE accounts SET n = n - 1"
	claim    = " INSERT INTO keys VALUES ($1) ON CONFLICT (k) DO NOTHING"
	lost     = claim + " => INSERT 0 0"
	snapshot = " BEGIN ISOLATION LEVEL REPEATABLE READ"
	twice    = "at-most-once"
)

func TestAdviceNeedsItsPreconditionInTheSteps(t *testing.T) {
	gaveUp := play(twice)
	gaveUp.GaveUp = true
	for name, c := range map[string]struct {
		schedule *schedule.Schedule
		advice   string
		steps    []int
	}{
		"both find nothing":       {play(twice, "1"+look, "2"+look, "2"+order, "1"+order), insertFirst, []int{1, 2}},
		"reads before a commit":   {play(twice, "1"+look, "1t"+order, "2"+look, "1t COMMIT", "2"+order), insertFirst, []int{1, 3}},
		"reads after the commit":  {play(twice, "1"+look, "1"+order, "2"+look, "2"+order), "", []int{2, 4}},
		"makes room for its row":  {play(twice, "1"+look, "2"+look, "2 UPDATE orders SET n = 1", "2"+order, "1"+order), insertFirst, []int{1, 2}},
		"never looks":             {play(twice, "1"+order, "2"+order), insertFirst, []int{1, 2}},
		"debits, then claims":     {play(twice, "1"+debit, "2"+debit, "1"+claim, "2"+lost), claimFirst, []int{4, 2}},
		"rolls its debit back":    {play(twice, "1"+debit, "2t"+debit, "1"+claim, "2t"+lost, "2t ROLLBACK"), "", nil},
		"ignores a lost claim":    {play(twice, "1"+claim, "2"+lost, "1"+debit, "2"+debit), heedClaim, []int{2, 4}},
		"has no unique index":     {play(twice, "1"+claim, "2"+claim), addIndex, []int{1, 2}},
		"looks, without an index": {play(twice, "1 SELECT FROM keys => SELECT 0", "2 SELECT FROM keys => SELECT 0", "1"+claim, "2"+claim), addIndex, []int{1, 2, 3, 4}},
		"deletes its claim":       {play(twice, "1"+claim, "1 DELETE FROM keys", "2"+claim), "", []int{1, 3}},
		"gets, then sets":         {play(twice, "1r GET k => (nil)", "2r GET k => (nil)", "1r SET k …", "2r SET k …"), setIfAbsent, []int{1, 2}},
		"outlives its lock":       {play(twice, "1r SET k … NX", "3er k", "2r SET k … NX", "1"+order), fence, []int{1, 2, 3}},
		"an unused expiry":        {play(twice, "1"+look, "3er k"), "", nil},
		"an older snapshot":       {play(twice, "2"+snapshot, "2tb SELECT pg_advisory_xact_lock(1)"), lockEarlier, []int{1, 2}},
		"the other's snapshot":    {play(twice, "1"+snapshot, "2tb SELECT pg_advisory_xact_lock(1)"), "", nil},
		"gives up":                {gaveUp, refuseDuplicate, nil},
		"always fails as one":     {play("recovers", "1"+order, "2"+order+" => 23505"), answerDuplicate, []int{1, 2}},
		"fails as a duplicate":    {play("someone-succeeds", "1"+order, "2"+order+" => 23505"), answerDuplicate, []int{1, 2}},
		"loses an update": {
			play("serializable", "1 SELECT n FROM accounts", "2 SELECT n FROM accounts", "1"+debit, "2"+debit), updateOnce, []int{1, 2},
		},
	} {
		if got := OfSchedule(c.schedule); got.Advice != c.advice || !slices.Equal(got.Steps, c.steps) {
			t.Errorf("%s: %v at %v, want %q at %v", name, got, got.Steps, c.advice, c.steps)
		}
	}
}

func TestTheCommitBreaksTheRuleAndNotTheReleaseOfALock(t *testing.T) {
	if got := Breaking(play(twice, "1m"+order, "2tm"+order, "2tm COMMIT", "2m SELECT RELEASE_LOCK(1)")); got != 2 {
		t.Errorf("index %d", got)
	}
}

func TestACrashPointSaysWhatWasDurable(t *testing.T) {
	s := play(twice, "1t"+order, "1t COMMIT", "1"+claim)
	var steps []schedule.Step
	for _, taken := range s.Steps {
		steps = append(steps, taken.Step)
	}
	for fault, want := range map[string]string{
		"cut-before":    "nothing. Not done: step 1 (INSERT orders), step 3 (INSERT keys).",
		"cut-after":     "step 1 (INSERT orders). Not done: step 3 (INSERT keys). The retry repeated the part that was done. " + commitTogether,
		"cut-in-flight": "nothing. Not done: step 3 (INSERT keys). Perhaps done: step 1 (INSERT orders).",
	} {
		got := OfCrash(steps, schedule.CrashPoint{Step: 2, Fault: fault, Tries: 2, Outcome: s.Outcome})
		if got.String() != "Done before the fault: "+want {
			t.Errorf("%s: %v", fault, got)
		}
	}
	lost := schedule.Outcome{Executions: 1, Violated: []schedule.Violation{{Invariant: "acked-durable"}}}
	got := OfCrash(steps, schedule.CrashPoint{Step: 2, Fault: "cut-after", Tries: 2, Final: "refused", Outcome: lost})
	if !strings.HasSuffix(got.String(), "skipped the rest. "+commitTogether) {
		t.Errorf("after a refused retry: %v", got)
	}
}

func TestACauseNamesTheValuesOfTheConflictThatLeadsToTheWork(t *testing.T) {
	const (
		exists  = " SELECT EXISTS (SELECT FROM orders) => exists = false"
		session = " SELECT * FROM sessions => seen = 1"
		touch   = " UPDATE sessions SET seen = 2"
		state   = " SELECT * FROM carts => state = open"
		pay     = " UPDATE carts SET state = $1 => state = paid"
		sum     = " SELECT sum(cents) FROM orders => sum = 50"
		balance = " SELECT n FROM accounts => n = 100"
	)
	for want, s := range map[string]*schedule.Schedule{
		"Both requests read `exists = false` (steps 3 and 4) before either committed. Then each wrote to orders (steps 5 and 6). " +
			insertFirst: play(twice, "1 SELECT 1", "2 SELECT 1", "1"+exists, "2"+exists, "1"+order, "2"+order),
		"Both requests read `state = open` (steps 2 and 4) before either committed. Then each wrote `state = paid` to carts (steps 6 and 9). " +
			updateOnce: play(twice, "1"+session, "1"+state, "2"+session, "2"+state, "2"+order, "2"+pay, "2"+touch, "1"+order, "1"+pay, "1"+touch),
		"Both requests read `sum = 50` (steps 1 and 2) before either committed. Then each wrote to orders (steps 3 and 4). " +
			lockFirst: play(twice, "1"+sum, "2"+sum, "1"+order, "2"+order),
		"Both requests read `n = 100` (steps 1 and 2) before either committed. Then request 1 wrote `n = 95` to accounts (step 3), " +
			"and request 2 wrote `n = 70` to accounts (step 4). The second write replaced the first, so one update is lost. " + updateOnce: play("serializable",
			"1"+balance, "2"+balance, "1 UPDATE accounts SET n = $1 => n = 95", "2 UPDATE accounts SET n = $1 => n = 70"),
		"Both requests read `n = 100` (steps 1 and 2) before either committed. Then request 1 wrote `n = 0` to accounts (step 3), " +
			"and request 2 wrote `n = -100` to accounts (step 5). " + updateOnce: play("serializable", "1"+balance, "2"+balance,
			"1 UPDATE accounts SET n = $1 => n = 0", "2"+strings.Replace(balance, "100", "0.00", 1), "2 UPDATE accounts SET n = $1 => n = -100"),
	} {
		if got := OfSchedule(s).String(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestCommentsOfSqlcommenterAndRailsNameThePlaceInTheCode(t *testing.T) {
	for sql, want := range map[string]string{
		`SELECT 1 /*controller='pay',file='shop%2Fviews.py%3A42',framework='django%3A4.2'*/`:                   "shop/views.py:42",
		`SELECT 1 /*action='create',source_location='app%2Fmodels%2Forder.rb%3A12%3Ain%20%27Order%23pay%27'*/`: "app/models/order.rb:12",
		"/*application:Shop,controller:orders,action:create,line:/app/order.rb:7:in `pay'*/ SELECT 1":          "/app/order.rb:7",
		`SELECT 1 /*action='create',application='Shop',controller='orders'*/`:                                  "orders#create",
		`SELECT 1 /*file='a%1B.js',line='3'*/`:                                                                 "a.js:3",
		`SELECT '/*file:a.py:1*/' /* a remark */`:                                                              "",
	} {
		if got := placeOf(sql).String(); got != want {
			t.Errorf("%s: %q", sql, got)
		}
	}
}

func TestTwoJobsAreNotCalledRequests(t *testing.T) {
	s := play(twice, "1"+look, "2"+look, "1"+order, "2"+order)
	for i := range 2 {
		s.Steps[2+i].Answers = []schedule.Answer{{Actor: i, Class: schedule.Worked}}
	}
	if facts := OfSchedule(s).Facts; !strings.HasPrefix(facts, "Both jobs found nothing") {
		t.Error(facts)
	}
}

func TestAnOverlapSaysWhatItNeedsIfTheLibraryCancelsTheFirstJob(t *testing.T) {
	for library, want := range map[string]bool{"River": true, "asynq": true, "BullMQ": false} {
		got := read(&schedule.Schedule{Setup: map[string]string{"lease ends in": library}}).leaseEnded()
		if !strings.Contains(got, library+" gave it") || strings.Contains(got, "frozen process") != want {
			t.Error(got)
		}
	}
}

func TestARefusalIsExplainedOnlyByAReadThatFoundARow(t *testing.T) {
	for result, advice := range map[string]string{"SELECT 1": answerAsFirst, "SELECT 0": ""} {
		s := play("executed-not-refused", "2"+order, "1 SELECT 1 FROM orders => "+result)
		s.Steps[1].Answers = []schedule.Answer{{Status: 422}}
		if got := OfSchedule(s); got.Advice != advice {
			t.Errorf("%s: %q", result, got)
		}
	}
}

func TestAJobThatEndsInAnotherTransactionIsTheCause(t *testing.T) {
	var steps []schedule.Step
	for _, taken := range play(twice, "1"+claim, "1"+order, "2 UPDATE jobs SET n = 1", "2"+debit, "2 UPDATE jobs SET done = true").Steps {
		steps = append(steps, taken.Step)
	}
	outcome := schedule.Outcome{Executions: 1, Violated: []schedule.Violation{{Invariant: twice}}}
	got := OfCrash(steps, schedule.CrashPoint{Step: 5, Fault: "kill-server", Saw: "done", Final: "done", Tries: 1, Outcome: outcome})
	if got.Advice != finishWithWork || !strings.Contains(got.Facts, "step 4 (UPDATE accounts), and earlier writes to keys") {
		t.Error(got)
	}
}

func TestAWriteThatAClientLibraryRepeatsIsNamed(t *testing.T) {
	steps := []schedule.Step{{Store: schedule.Redis, Kind: schedule.Statement, SQL: "XADD orders … …", Writes: true}}
	outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: twice, Published: true}}}
	for tries, want := range map[int]string{1: repeatSafely, 2: declareCopies} {
		if got := OfCrash(steps, schedule.CrashPoint{Step: 1, Fault: "cut-after", Tries: tries, Outcome: outcome}); got.Advice != want {
			t.Errorf("%d tries: %v", tries, got)
		}
	}
}

func TestACallThatTheServiceRepeatsByItselfIsNotBlamedOnTheClient(t *testing.T) {
	var steps []schedule.Step
	for _, taken := range play(twice, "1"+claim, "1h POST /sms").Steps {
		steps = append(steps, taken.Step)
	}
	outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: twice, Called: true}}}
	if got := OfCrash(steps, schedule.CrashPoint{Step: 2, Fault: "cut-after", Tries: 1, Outcome: outcome}); got.Advice != keyOrNoRetry {
		t.Error(got)
	}
}

func TestAMissedEvictionIsNotTheCauseOfDoubledWork(t *testing.T) {
	var steps []schedule.Step
	for _, taken := range play(twice, "1"+claim, "1"+order, "1r DEL page:1").Steps {
		steps = append(steps, taken.Step)
	}
	outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: twice}}}
	if got := OfCrash(steps, schedule.CrashPoint{Step: 2, Fault: "cut-after", Saw: "failed", Tries: 2, Outcome: outcome}); got.Advice != keepKey {
		t.Error(got)
	}
}

func TestNoAdvicePutsACallOrAMessageIntoATransaction(t *testing.T) {
	var steps []schedule.Step
	for _, taken := range play(twice, "1"+claim, "1"+order, "1h POST /sms", "1"+debit).Steps {
		steps = append(steps, taken.Step)
	}
	for want, v := range map[string]schedule.Violation{
		callFromOutbox:    {Invariant: "acked-durable", Called: true},
		publishFromOutbox: {Invariant: "acked-durable", Published: true},
		keyForCall:        {Invariant: twice, Called: true},
		declareCopies:     {Invariant: twice, Published: true},
	} {
		if got := OfOutside(v.Invariant, v.Published); !strings.HasSuffix(got, want) {
			t.Errorf("%+v under load: %s", v, got)
		}
		for step := range steps {
			for _, saw := range []string{"failed", "done"} {
				outcome := schedule.Outcome{Executions: 1, Violated: []schedule.Violation{v}}
				point := schedule.CrashPoint{Step: step + 1, Fault: "cut-after", Saw: saw, Final: "done", Tries: 2, Outcome: outcome}
				if got := OfCrash(steps, point); got.Advice != want {
					t.Errorf("%+v at step %d: %s", v, step+1, got)
				}
			}
		}
	}
}

func TestAJobFromRedisThatCommitsInPartsRepeatsTheFirst(t *testing.T) {
	var steps []schedule.Step
	for _, taken := range play(twice, "1"+order, "1r LPUSH queue …", "2"+debit, "2 UPDATE orders SET paid = true").Steps {
		steps = append(steps, taken.Step)
	}
	outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: twice}}}
	if got := OfCrash(steps, schedule.CrashPoint{Step: 3, Fault: "cut-after", Tries: 1, Outcome: outcome}); got.Advice != noteWithWork {
		t.Error(got)
	}
}

func TestNoIndexIsAdvisedForACallBeforeItsRow(t *testing.T) {
	s := play(twice, "1h PUT /file", "2h PUT /file", "1"+claim, "2"+claim)
	s.Outcome.Violated[0].Called = true
	if got := OfSchedule(s); got.Advice != keyForCall || !slices.Equal(got.Steps, []int{1, 2}) {
		t.Error(got)
	}
}

func TestAConflictThatBecomesAServerErrorIsItsCause(t *testing.T) {
	for status, advice := range map[int]string{500: repeatConflict, 409: ""} {
		s := play("someone-succeeds", "1t"+debit, "2t"+debit)
		s.Steps[1].Ended[0].Code, s.Steps[1].Answers = "40001", []schedule.Answer{{Actor: 1, Status: status}}
		if got := OfSchedule(s); got.Advice != advice {
			t.Errorf("%d: %q", status, got)
		}
	}
}

func TestASuccessBeforeItsCommitIsItsCause(t *testing.T) {
	s := play("acked-durable", "1t"+order, "1t COMMIT")
	s.Steps[0].Answers = []schedule.Answer{{Status: 201, Unsaved: true}}
	want := "After step 1, request 1 was answered 201. Only then did it commit step 1 (INSERT orders). " + awaitCommit
	if got := OfSchedule(s).String(); got != want {
		t.Error(got)
	}
}
