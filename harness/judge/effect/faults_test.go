package effect_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// The calls to hosts whose answers the test invents.
const (
	findLabel   = "GET /labels at carrier.example"
	buyLabel    = "POST /labels at carrier.example"
	sendMail    = "POST /send at mailer.example"
	putContact  = "POST /contacts/{id1} at crm.example"
	getRate     = "GET /rates at bank.example"
	sendText    = "POST /messages at texts.example"
	reportError = "POST /events at errors.example"
)

func (s *service) call(kind string, body columns) {
	words := strings.Fields(kind)
	path := strings.Replace(words[1], "{id1}", strconv.Itoa(s.op.order), 1)
	s.emit(effect.Calls, kind, columns{"method": words[0], "path": path, "body": body})
}

// callAbout makes a call that names the operation.
func callAbout(kind string) func(*service) {
	return func(s *service) { s.call(kind, columns{"reference": s.op.key, "pieces": s.op.quantity}) }
}

func onExecutions(do func(*service)) func(*service) {
	return func(s *service) {
		if !s.replayed {
			do(s)
		}
	}
}

// together makes one transaction of several steps.
func together(steps ...func(*service)) func(*service) {
	return func(s *service) {
		for _, do := range steps {
			do(s)
		}
	}
}

// queue is a table of jobs with leases.
type queue string

func (q queue) set(s *service, row columns) { s.set(string(q), strconv.Itoa(s.op.order), row) }

func (q queue) push(s *service) {
	q.set(s, columns{"order": s.op.order, "state": "queued", "runs": 0, "due": s.now})
}

func (q queue) claim(s *service) {
	runs := s.number(string(q), strconv.Itoa(s.op.order), "runs")
	q.set(s, columns{"state": "running", "runs": runs + 1, "due": s.now.Add(30 * time.Second)})
}

func (q queue) finish(s *service) { q.set(s, columns{"state": "done"}) }

func (q queue) remove(s *service) { q.set(s, nil) }

// worker is a part whose jobs take these steps after their claim.
func (q queue) worker(p part, steps ...func(*service)) part {
	p.with, p.job = q.push, append([]func(*service){q.claim}, steps...)
	return p
}

func credit(s *service) { s.add("members", "points", 10*s.op.quantity) }

func ship(s *service) { s.insert("parcels", columns{"order": s.op.order, "pieces": s.op.quantity}) }

var seedPoints = seedRow("members", columns{"points": 0})

const credits, shipments, labels, contacts queue = "credits", "shipments", "labels", "contacts"

// habitsUnderFaults are correct, but a fault makes them repeat or lose something.
var habitsUnderFaults = map[string]part{
	"a job that works and ends in one transaction": credits.worker(
		part{seed: seedPoints, asks: []string{"credits"}}, together(credit, credits.finish)),
	"a job that is deleted with its work": shipments.worker(part{asks: []string{"shipments"}}, together(ship, shipments.remove)),
	"a look-up before a purchase, which the invented answer never shows": labels.worker(
		part{asks: []string{"labels"}, calls: []string{findLabel, buyLabel}, repeats: []string{buyLabel}},
		callAbout(findLabel), callAbout(buyLabel), labels.finish),
	"a POST that replaces a document": contacts.worker(
		part{asks: []string{"contacts"}, calls: []string{putContact}, repeats: []string{putContact}},
		callAbout(putContact), contacts.finish),
	"a mail after the commit": {calls: []string{sendMail}, loses: []string{"mailer.example"}, after: onExecutions(callAbout(sendMail))},
	"a rate that each run of the work reads": {calls: []string{getRate}, attempt: onExecutions(func(s *service) {
		s.call(getRate, columns{"currency": "EUR"})
	})},
	"a report of each error": {calls: []string{reportError}, repeats: []string{reportError}, struck: func(s *service) {
		s.call(reportError, columns{"event": s.trace, "key": s.op.key, "at": s.now})
	}},
}

const bonuses, picks, texts queue = "bonuses", "picks", "texts"

func addBonus(s *service) { s.add("cards", "cents", s.op.total()) }

// mistakesUnderFaults do no harm until a fault strikes between two of their transactions.
var mistakesUnderFaults = map[string]part{
	"a job credits, and ends in another transaction": bonuses.worker(
		part{seed: seedRow("cards", columns{"cents": 0}), asks: []string{"bonuses"}}, addBonus, bonuses.finish),
	"a job adds a row, and is deleted in another transaction": picks.worker(part{asks: []string{"picks"}}, func(s *service) {
		s.insert("pickings", columns{"order": s.op.order, "pieces": s.op.quantity})
	}, picks.remove),
	"a job calls without a key": texts.worker(
		part{asks: []string{"texts"}, calls: []string{sendText}}, callAbout(sendText), texts.finish),
	"a call before the commit":   {calls: []string{sendText}, attempt: onExecutions(callAbout(sendText))},
	"a credit before the commit": {seed: seedRow("cards", columns{"cents": 0}), attempt: onExecutions(addBonus)},
	"a credit after the commit":  {seed: seedRow("cards", columns{"cents": 0}), after: onExecutions(addBonus)},
}

// composeWithFaults adds habits that faults disturb to a composition.
func composeWithFaults(seed uint64, share float64, planted ...part) (c composition, chosen []string) {
	c, chosen = compose(seed, share/3, planted...)
	r := rand.New(rand.NewPCG(seed, 3))
	for _, name := range slices.Sorted(maps.Keys(habitsUnderFaults)) {
		if r.Float64() < share {
			c.parts, chosen = append(c.parts, habitsUnderFaults[name]), append(chosen, name)
		}
	}
	return c, chosen
}

// tests lists the crash points of a composition: one for each transaction of an attempt. A run meets them all in turn.
func (c composition) tests() (list []composition) {
	s := newService(slices.DeleteFunc(slices.Clone(c.parts), func(p part) bool { return p.timer != nil }), c.name, c.started, c.seed)
	before := s.tx
	s.send(c.operation(0))
	var points []int
	for n := range s.tx - before {
		c.faults, points = []int{n}, append(points, n)
		list = append(list, c)
	}
	if c.faults = points; c.keys > 0 {
		c.keys = max(c.keys, len(points))
		return []composition{c}
	}
	return list
}

func (c composition) String() string {
	return fmt.Sprintf("seed %d, %d keys, faults after %v", c.seed, c.keys, c.faults)
}

func TestNoFaultRetryOrInventedAnswerAccusesACorrectService(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*more * 24) {
		service, chosen := composeWithFaults(seed, 0.35)
		for _, c := range service.tests() {
			f := c.record()
			if j := c.judge(f); len(j.Violated) > 0 {
				t.Errorf("%v, %q: accused: %s", c, chosen, j.Violated[0].Sentence)
			} else if j := c.judge(c.answered(f)); len(j.Violated)+len(j.Open) > 0 {
				t.Errorf("%v, %q: no pass after the answers: %+v %q", c, chosen, j.Violated, j.Open)
			}
		}
	}
}

func TestNoHabitHidesAMistakeThatNeedsAFault(t *testing.T) {
	t.Parallel()
	for n, name := range slices.Sorted(maps.Keys(mistakesUnderFaults)) {
		for i := range uint64(*more * 4) {
			service, chosen := composeWithFaults(1000*uint64(n)+i, 0.1*float64(i%4), mistakesUnderFaults[name])
			if got := outcome(service.judge(service.answered(service.record()))); got != "passed" {
				t.Errorf("%s: %v, %q: %s without a fault", name, service, chosen, got)
			}
			if !slices.ContainsFunc(service.tests(), func(c composition) bool { return outcome(c.judge(c.record())) == "failed" }) {
				t.Errorf("%s: %v, %q: not convicted", name, service, chosen)
			}
		}
	}
}

func TestNothingRecommendsLosingTheKeyedCallOfAJob(t *testing.T) {
	book := func(s *service) {
		s.emit(effect.Calls, buyLabel, columns{"method": "POST", "path": "/labels", "key": s.op.key, "body": s.op.order})
	}
	lost := false
	shop := plain(0, labels.worker(part{calls: []string{buyLabel}, struck: func(*service) { lost = true }}, func(s *service) {
		if !lost {
			book(s)
			labels.finish(s)
		}
	}))
	f := shop.record()
	for _, followed := range []bool{false, true} {
		f.Declared.Deferred, f.Declared.Workers = !followed, followed
		questions := shop.judge(f).Questions
		at := slices.IndexFunc(questions, func(q result.Question) bool { return q.Place == buyLabel })
		if at < 0 || len(questions[at].Fixes) != 2 || slices.ContainsFunc(questions[at].Fixes, func(f result.Fix) bool { return f.Recommended }) {
			t.Errorf("the stage follows the job: %v: %+v", followed, questions)
		}
	}
}
