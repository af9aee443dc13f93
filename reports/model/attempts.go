package model

import (
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Sentence is one attempt in a sentence, for the text alternative.
func (a Attempt) Sentence() string {
	s := "op " + strconv.FormatInt(a.Op, 10) + " attempt " + strconv.Itoa(a.N) + " sent at " + wording.Millis(a.SentNS) + " ms"
	if a.Outcome == history.Returned {
		return s + ", done at " + wording.Millis(a.DoneNS) + " ms: " + a.Label
	}
	return s + ", given up at " + wording.Millis(a.DoneNS) + " ms: " + a.Label
}

// Alternative is the drawing in words.
func (e Example) Alternative() string {
	var parts []string
	for _, a := range e.Attempts {
		parts = append(parts, a.Sentence())
	}
	for _, f := range e.Faults {
		parts = append(parts, "fault "+f.Title()+" "+f.Interval())
	}
	return wording.CutCounted("The operations of this counterexample on a time axis. "+wording.Sentence(". ", parts...)+".", Longest)
}

// classKey is one entry of the legend.
type classKey struct{ Class, Text string }

// classTexts is the legend of the lanes, in order.
var classTexts = []classKey{
	{"fresh", "executed"},
	{"done", "success: executed, or the stored answer"},
	{"replay", "replayed: the stored answer"},
	{"conflict", "refused because of the key"},
	{"refused", "refused"},
	{"failed", "failed (5xx)"},
	{"lost", "no answer: it may still be executed"},
	{"unsent", "not sent"},
	{"other", "an answer that the contract does not define"},
}

// Classes is the legend of the classes that occur.
func (e Example) Classes() []classKey {
	var out []classKey
	for _, k := range classTexts {
		if slices.ContainsFunc(e.Attempts, func(a Attempt) bool { return a.Class == k.Class }) {
			out = append(out, classKey{k.Class, SettlementOf(e.Words.Consumer, k.Class, k.Text)})
		}
	}
	return out
}
