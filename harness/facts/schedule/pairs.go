package schedule

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Pairs are the results for every pair of endpoints of a target. Rank orders them.
type Pairs struct {
	Name    string `json:"name"`
	Pairs   []Pair `json:"pairs"`
	NotRun  int    `json:"not_run,omitempty"` // how many more pairs there are: the exploration ended before it had their results
	Command string `json:"command,omitempty"` // explores again
}

// Pair is the result for two endpoints whose requests ran at the same time.
type Pair struct {
	Endpoints []string `json:"endpoints"`
	Dir       string   `json:"dir,omitempty"` // of its report, below that of the list
	Result    Result   `json:"result"`
}

// Damage is what the counterexample of a pair costs; 0 without one.
func (p Pair) Damage() Damage {
	if s := p.Result.Schedule; s != nil && s.Outcome.Serial != nil {
		return s.Outcome.Serial.Damage
	}
	return 0
}

func (p Pair) amount() float64 {
	if p.Damage() == 0 {
		return 0
	}
	return p.Result.Schedule.Outcome.Serial.Amount
}

// Sentence says what the pair does wrong, or how its exploration ended.
func (p Pair) Sentence() string {
	if s := p.Result.Schedule; s != nil && len(s.Outcome.Violated) > 0 {
		return s.Outcome.Violated[0].Sentence
	}
	return p.Result.Sentence()
}

// Rank puts the greatest damage first, then what is open, then what held.
func (p *Pairs) Rank() {
	open := func(pair Pair) int {
		if pair.Result.Exit() == verdict.ExitInconclusive {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(p.Pairs, func(a, b Pair) int {
		return cmp.Or(cmp.Compare(b.Damage(), a.Damage()), cmp.Compare(b.amount(), a.amount()), cmp.Compare(len(b.Result.Afterwards), len(a.Result.Afterwards)), cmp.Compare(open(b), open(a)))
	})
}

// Exit is the command's exit code.
func (p Pairs) Exit() int {
	exits := []int{}
	if p.NotRun > 0 {
		exits = append(exits, verdict.ExitInconclusive)
	}
	for _, pair := range p.Pairs {
		exits = append(exits, pair.Result.Exit())
	}
	return verdict.Worst(exits...)
}

// Sentence is the result in one line.
func (p Pairs) Sentence() string { return exitWords[p.Exit()] + ": " + p.Summary() }

// Summary is Sentence without its first word.
func (p Pairs) Summary() string {
	wrong, open := 0, 0
	for _, pair := range p.Pairs {
		switch pair.Result.Exit() {
		case verdict.ExitViolated:
			wrong++
		case verdict.ExitInconclusive:
			open++
		}
	}
	ended := fmt.Sprintf("the exploration ended after %d of %d pairs of endpoints", len(p.Pairs), len(p.Pairs)+p.NotRun)
	switch {
	case p.NotRun > 0 && wrong > 0:
		return Pairs{Pairs: p.Pairs}.Summary() + "; " + ended
	case p.NotRun > 0:
		return "no violation found, but " + ended
	case wrong > 0:
		return fmt.Sprintf("%d of %d pairs of endpoints have a result that is impossible if the requests run one after the other", wrong, len(p.Pairs))
	case open > 0:
		return fmt.Sprintf("no violation found, but %d of %d pairs of endpoints could not be explored completely", open, len(p.Pairs))
	}
	return fmt.Sprintf("%d of %[1]d pairs of endpoints always end as if the requests had run one after the other", len(p.Pairs))
}
