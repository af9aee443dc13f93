package stages

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
)

// heldProgress keeps the progress of a stage until it is that stage's turn on the screen.
type heldProgress struct {
	mu           sync.Mutex
	shown        run.Progress // nil until its turn
	phase        string       // "" between phases
	total, count int64
}

func (p *heldProgress) showOn(shown run.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown = shown; p.phase != "" {
		shown.Phase(p.phase, p.total)
		shown.Add(p.count)
	}
}

func (p *heldProgress) Phase(name string, total int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.phase, p.total, p.count = name, total, 0; p.shown != nil {
		p.shown.Phase(name, total)
	}
}

func (p *heldProgress) Add(n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.count += n; p.shown != nil {
		p.shown.Add(n)
	}
}

func (p *heldProgress) Done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.phase = ""; p.shown != nil {
		p.shown.Done()
	}
}

func (t *Test) tellOfRoute(line string) {
	if t.route != nil {
		line = t.route.Title + ": " + line
	}
	t.tell(t.o.Target.Redactor().Text(line))
}

// tellFinding shows the failure of a stage while the test goes on.
func (t *Test) tellFinding(turn *turn) {
	findings := combined.Result{Stages: []combined.Stage{turn.Stage}, Accept: t.o.Target.Accept}.Judge().Findings
	if at := slices.IndexFunc(findings, result.Fails); at >= 0 {
		f := findings[at]
		t.shared.TellOnce(f.Invariant, "Found: "+cmp.Or(f.Parts.Worst, f.Harm, f.Sentence))
	}
}

// tellQuestions shows the questions of a stage while the test goes on. Their answers come with the verdict.
func (t *Test) tellQuestions(turn *turn) {
	for _, q := range (combined.Result{Stages: []combined.Stage{turn.Stage}}).Judge().Questions {
		if len(q.Fixes) > 0 && turn.exit != verdict.ExitViolated && len(t.unasked([]verdict.Question{q.Question})) > 0 {
			seen, _, _ := strings.Cut(q.Text, ". ")
			t.shared.TellOnce("question "+cmp.Or(q.Owner, q.Place, q.Text), "Question: "+seen)
		}
	}
	if r := t.route; r != nil && len(turn.Repeats) > 0 && !r.of.In(t.o.Target.MayRepeat) && !r.of.In(t.o.Target.Untested) {
		t.shared.TellOnce("question repeats", "Question: It has no key, and does its work again when a request is repeated.")
	}
}
