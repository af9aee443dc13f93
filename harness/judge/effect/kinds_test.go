package effect_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// audits writes a row of some kind for each order, in its transaction.
func audits(kind string) part {
	return part{with: func(s *service) {
		s.insert("audit", columns{"action": kind, "level": "info", "context": columns{"order": s.op.order}})
	}}
}

// onReplay writes a row for each replay.
func onReplay(table string, row func(*service) columns) part {
	return part{after: func(s *service) {
		if s.replayed {
			s.insert(table, row(s))
		}
	}}
}

func auditsReplays(kind string) part {
	return onReplay("audit", func(s *service) columns {
		return columns{"action": kind, "level": "info", "context": columns{"hash": s.op.key, "code": 201}}
	})
}

func auditsRivals(kind string) part {
	return part{rival: func(s *service) { s.insert("audit", columns{"action": kind, "level": "info"}) }}
}

func TestTheKindsOfRowsInOneTableAreJudgedApart(t *testing.T) {
	t.Parallel()
	const replay = "<audit>.<action>=replayed"
	placed := audits("placed")
	received := part{attempt: func(s *service) { s.insert("audit", columns{"action": "received", "level": "info"}) }}
	namesOrder := onReplay("audit", func(s *service) columns { return columns{"action": "replayed", "order": s.op.order} })
	charges := onReplay("audit", func(s *service) columns { return columns{"action": "replayed", "cents": s.op.total()} })
	accessLog := part{after: func(s *service) {
		s.insert("visits", columns{"page": "/orders", "order": s.op.order, "trace": s.trace})
	}}
	inWords := onReplay("audit", func(s *service) columns { return columns{"action": "Replay of key " + s.op.key} })
	for name, c := range map[string]struct {
		parts         []part
		profile       bool
		ignored, once string
		want          string
	}{
		"the profile accepts the row of a replay":  {parts: []part{placed, auditsReplays("replayed")}, profile: true, want: "passed"},
		"also if it names the order":               {parts: []part{placed, namesOrder}, profile: true, want: "passed"},
		"also in a sentence":                       {parts: []part{placed, inWords}, profile: true, want: "passed"},
		"also if once names the table":             {parts: []part{placed, auditsReplays("replayed")}, profile: true, once: "<audit>", want: "passed"},
		"the profile refuses a second order row":   {parts: []part{placed, auditsReplays("placed")}, profile: true, want: "failed"},
		"also beside the row of the replay":        {parts: []part{placed, auditsReplays("replayed"), auditsReplays("placed")}, profile: true, want: "failed"},
		"also if only a race writes it":            {parts: []part{placed, auditsReplays("replayed"), {rival: placed.with}}, profile: true, want: "failed"},
		"the profile accepts no amount":            {parts: []part{placed, charges}, profile: true, want: "asks"},
		"the profile accepts only one kind":        {parts: []part{placed, auditsReplays("replayed"), auditsReplays("sent")}, profile: true, want: "not_compared"},
		"the profile accuses no log of visits":     {parts: []part{placed, auditsReplays("replayed"), accessLog}, profile: true, want: "asks"},
		"another service is asked about one kind":  {parts: []part{placed, auditsReplays("replayed")}, want: "not_compared: [" + replay + "]"},
		"the answer lets it pass":                  {parts: []part{placed, auditsReplays("replayed")}, ignored: replay, want: "passed"},
		"the answer hides no second order row":     {parts: []part{placed, auditsReplays("placed")}, ignored: replay, want: "failed"},
		"nor one that only a race writes":          {parts: []part{placed, auditsReplays("replayed"), {rival: placed.with}}, ignored: replay, want: "failed"},
		"nor a kind that only a race writes":       {parts: []part{placed, auditsReplays("replayed"), auditsRivals("busy")}, ignored: replay, want: "not_compared: [<audit>.<action>=busy]"},
		"no line is recommended for the same kind": {parts: []part{placed, auditsReplays("placed")}, want: "asks"},
		"once covers all kinds":                    {parts: []part{placed, auditsReplays("replayed")}, once: "<audit>", want: "failed"},
		"a kind that each attempt writes":          {parts: []part{placed, received}, ignored: "<audit>.<action>=received", want: "passed"},
		"the whole table may still be named":       {parts: []part{placed, auditsReplays("replayed"), auditsRivals("busy")}, ignored: "<audit>", want: "passed"},
	} {
		for seed := range uint64(3) {
			service, _ := compose(seed, 0, c.parts...)
			f := service.record()
			named := strings.NewReplacer("<audit>", service.name("audit"), "<action>", service.name("action")).Replace
			f.Declared.AuditsReplays = c.profile
			f.Declared.NotCompared, f.Declared.Once = strings.Fields(named(c.ignored)), strings.Fields(named(c.once))
			if got := outcomeOf(service.judge(f)); !strings.HasPrefix(got, named(c.want)) {
				t.Errorf("%s, seed %d: got %q, want %q", name, seed, got, named(c.want))
			}
		}
	}
}

func TestAKindMayBeANumber(t *testing.T) {
	t.Parallel()
	placed := part{with: func(s *service) { s.insert("audit", columns{"kind": 1, "order": s.op.order}) }}
	replays := func(kind int) part {
		return onReplay("audit", func(s *service) columns { return columns{"kind": kind, "order": s.op.order} })
	}
	for name, c := range map[string]struct {
		parts         []part
		profile       bool
		ignored, want string
	}{
		"the profile accepts the row of a replay": {parts: []part{placed, replays(9)}, profile: true, want: "passed"},
		"and refuses a second order row":          {parts: []part{placed, replays(1)}, profile: true, want: "failed"},
		"also if only a race writes it":           {parts: []part{placed, replays(9), {rival: placed.with}}, profile: true, want: "failed"},
		"the file may name the number":            {parts: []part{placed, replays(9)}, ignored: "<audit>.<kind>=9", want: "passed"},
		"which hides no second order row":         {parts: []part{placed, replays(1)}, ignored: "<audit>.<kind>=9", want: "failed"},
		"a stored file may name all numbers":      {parts: []part{placed, replays(9)}, ignored: "<audit>.<kind>=*", want: "passed"},
		"a number alone shows no kinds":           {parts: []part{placed, replays(9)}, want: "asks"},
	} {
		for seed := range uint64(3) {
			service, _ := compose(seed, 0, c.parts...)
			f := service.record()
			f.Declared.AuditsReplays = c.profile
			f.Declared.NotCompared = strings.Fields(strings.NewReplacer("<audit>", service.name("audit"), "<kind>", service.name("kind")).Replace(c.ignored))
			if got := outcomeOf(service.judge(f)); !strings.HasPrefix(got, c.want) {
				t.Errorf("%s, seed %d: got %q, want %q", name, seed, got, c.want)
			}
		}
	}
}

func TestTheRowOfAReplayCostsOneQuestion(t *testing.T) {
	t.Parallel()
	service, _ := compose(1, 0, audits("placed"), auditsReplays("replayed"))
	questions := service.judge(service.record()).Questions
	says := fmt.Sprintf(`added a row to %s whose %s is "replayed"`, service.name("audit"), service.name("action"))
	if len(questions) != 1 || !strings.Contains(questions[0].Text, says) {
		t.Errorf("got %+v, want one question that says %q", questions, says)
	}
}

// The service knows its customer by the second request, and places the order again.
func TestASecondOrderInOtherWordsIsNoOtherKind(t *testing.T) {
	t.Parallel()
	f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{NoEvidence: true, AuditsReplays: true}}
	for n := range 6 {
		w, customer := ordered([]effect.Kind{effect.Fresh, effect.Repetition}[n%2], n/2), []string{"new", "returning"}[n%2]
		w.Answer = fmt.Sprintf(`{"id": %d}`, 70+n)
		row := fmt.Appendf(nil, `{"id": %d, "customer": %q}`, 70+n, customer)
		w.Changes = []effect.Change{{Store: effect.Postgres, Tx: fmt.Sprint(n), Table: "orders", Row: fmt.Sprint(70 + n), New: row}}
		f.Controls = append(f.Controls, w)
	}
	if got := outcomeOf(invariant.JudgeEffects(effect.Classify(f).Controls())); got != "failed" {
		t.Errorf("got %q", got)
	}
}

func TestAWitnessCountsOnlyTheKindOfAnExecution(t *testing.T) {
	t.Parallel()
	keyed := func(s *service, kind string) columns {
		return columns{"action": kind, "key": s.op.key, "order": s.op.order}
	}
	service, _ := compose(2, 0,
		part{with: func(s *service) { s.insert("audit", keyed(s, "placed")) }},
		onReplay("audit", func(s *service) columns { return keyed(s, "replayed") }))
	f := service.record()
	f.Declared.AuditsReplays = true
	witness := effect.Classify(f).Witness(1)
	if witness == nil || witness.Table != service.name("audit") {
		t.Fatalf("got the witness %+v", witness)
	}
	witness.Note(f.Traffic.Changes)
	isAudit := func(c effect.Change) bool { return c.Table == witness.Table }
	rows := len(slices.DeleteFunc(slices.Clone(f.Traffic.Changes), func(c effect.Change) bool { return !isAudit(c) }))
	if got := len(witness.Executions("")); got != f.Traffic.Done || rows != 2*got {
		t.Errorf("%d executions in %d rows, of %d operations", got, rows, f.Traffic.Done)
	}
}
