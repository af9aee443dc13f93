package model

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// seenNotConfirmed is the title of a result that has neither a finding nor the right to say that it found nothing.
const seenNotConfirmed = "A violation was seen and not confirmed"

// longestUnconfirmed bounds what the row of a route quotes. The question has the whole text.
const longestUnconfirmed = 200

// unconfirmedIn lists the questions about a violation that was seen and not confirmed.
func unconfirmedIn(judged combined.Verdict) (list []combined.Question) {
	var ofDuties []result.Question
	for _, d := range judged.Duties {
		if d.SawHarm() {
			ofDuties = append(ofDuties, d.Question())
		}
	}
	for _, q := range judged.Questions {
		if isUnconfirmed(q.Question) || slices.ContainsFunc(ofDuties, q.Same) {
			list = append(list, q)
		}
	}
	return list
}

func isUnconfirmed(q result.Question) bool { return q.Kind == result.Unconfirmed }

// Unconfirmed quotes the first such violation in a clause. It is "" if there is none, or if the test has a verdict.
func (v Test) Unconfirmed() string {
	if len(v.unconfirmed) == 0 || v.Exit != verdict.ExitInconclusive || len(v.tiers()) == 0 {
		return ""
	}
	return "seen and not confirmed: " + wording.Cut(v.unconfirmed[0].Text, longestUnconfirmed)
}

// noteUnconfirmed keeps the page of a search from saying that it has found no violation.
func (l *Lead) noteUnconfirmed(questions []result.Question) {
	if l.Exit == verdict.ExitInconclusive && slices.ContainsFunc(questions, isUnconfirmed) {
		l.Sentence, l.Meaning = seenNotConfirmed, wording.Uncapitalize(seenNotConfirmed)
	}
}
