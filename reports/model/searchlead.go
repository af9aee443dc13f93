package model

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// crashMeanings are the exit codes of an exploration of crash points.
var crashMeanings = map[int]string{
	verdict.ExitHeld:         "no failure at any statement breaks an invariant",
	verdict.ExitViolated:     "a failure at a statement breaks an invariant",
	verdict.ExitInconclusive: "no violation found, but not every crash point was tested",
}

// mostBroken bounds the violations at the top of the page; the table below has all.
const mostBroken = 5

func CrashLead(r schedule.CrashResult) Lead {
	exit := r.Exit()
	l := Lead{
		Exit: exit, Word: wording.ExitWords[exit], Glyph: wording.ExitGlyphs[exit], Meaning: crashMeanings[exit],
		Sentence: wording.Capitalize(r.Summary()), Reproduce: r.Command,
	}
	l.noteUnconfirmed(r.Questions)
	w := contract.WordsOf(IsDelivered(r.Steps))
	for i, v := range r.Afterwards {
		if i == 0 {
			l.Advice, l.Title, l.Rows = cmp.Or(repeatedCause(v, w), NoCause), v.Harm, NewRowPair(v.Witness)
		}
		l.Broken = append(l.Broken, violation{Invariant: v.Invariant, Sentence: WithOffer(v)})
	}
	for _, point := range r.Points {
		for _, v := range point.Outcome.Violated {
			if len(l.Broken) == 0 {
				l.Advice, l.Title, l.Rows = CrashAdvice(r.Steps, point), v.Harm, NewRowPair(v.Witness)
			}
			if len(l.Broken) < mostBroken {
				where := fmt.Sprintf("%s at step %d (%s): ", point.Fault, point.Step, wording.Cut(CrashText(point.Kind, point.SQL), 60))
				l.Broken = append(l.Broken, violation{Invariant: v.Invariant, Sentence: where + WithOffer(v)})
			}
		}
	}
	if len(l.Broken) > 0 {
		l.Details = l.Broken[0].Sentence
		l.Title = cmp.Or(l.Title, titleOf(w, l.Broken[0].Invariant))
	}
	if exit == verdict.ExitInconclusive {
		l.Reasons = r.Open
	}
	l.Coverage = append(Coverage(r.Assumed, r.NotChecked), NetworkLines(r.Network)...)
	return l
}

// hiddenValues matches the arguments that a step does not show, as in "XADD orders … … …".
var hiddenValues = regexp.MustCompile(`…( …)+`)

func CrashText(kind schedule.Kind, sql string) string {
	text := hiddenValues.ReplaceAllString(strings.Join(wording.ShortSQL(sql), "; "), "…")
	if kind == schedule.Commit {
		return wording.Sentence(": ", "commits", text)
	}
	return text
}

// OrderMeanings are the exit codes of an exploration of interleavings.
var OrderMeanings = map[int]string{
	verdict.ExitHeld:         "no order of the statements breaks an invariant",
	verdict.ExitViolated:     "an order of the statements breaks an invariant",
	verdict.ExitInconclusive: "no violation found, but not every order was tested",
}

func ExplorationLead(r schedule.Result) Lead {
	exit := r.Exit()
	l := Lead{
		Exit: exit, Word: wording.ExitWords[exit], Glyph: wording.ExitGlyphs[exit], Meaning: OrderMeanings[exit],
		Sentence: wording.Capitalize(r.Summary()), Reproduce: r.Reproduce,
	}
	if r.Likeliest && exit == verdict.ExitHeld {
		l.Meaning = "none of the likeliest races breaks an invariant"
	}
	l.noteUnconfirmed(r.Questions)
	violated := r.Afterwards
	if r.Schedule != nil {
		violated = append(r.Schedule.Outcome.Violated, violated...)
		l.Advice = cause.OfSearch(r).String()
	}
	var also []string // the same requests break these too
	for i, v := range violated {
		if i == 0 {
			l.Broken = append(l.Broken, violation{Invariant: v.Invariant, Sentence: WithOffer(v)})
		} else if !slices.Contains(also, v.Invariant) {
			also = append(also, v.Invariant)
		}
	}
	if len(also) > 0 {
		l.Broken = append(l.Broken, violation{Invariant: strings.Join(also, ", "), Sentence: "failed too."})
	}
	if len(l.Broken) > 0 {
		w := contract.WordsOf(r.Consumer)
		l.Title, l.Rows = cmp.Or(violated[0].Harm, titleOf(w, l.Broken[0].Invariant)), NewRowPair(violated[0].Witness)
		l.Details = detailsOf(violated[0])
		if r.Schedule == nil {
			l.Advice = repeatedCause(violated[0], w)
		}
		l.Advice = cmp.Or(l.Advice, NoCause)
	}
	if exit == verdict.ExitInconclusive {
		l.Reasons = r.Open
	}
	l.Coverage = append(Coverage(r.Assumed, r.NotChecked), NetworkLines(r.Network)...)
	return l
}
