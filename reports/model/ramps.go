package model

import (
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// BreakSentence says at which rate of a ramp a gate broke; "" if it did not.
func BreakSentence(g verdict.Gate) string {
	b := g.Break
	if b == nil {
		return ""
	}
	when := ", about " + wording.Duration(time.Duration(b.AtNS)) + " into the run"
	if b.Kept == 0 {
		return "the limit on " + g.Name + " was exceeded from " + WholeRate(b.Rate) + " requests a second on" + when + ", and kept at no rate of the ramp"
	}
	return "the limit on " + g.Name + " broke between " + WholeRate(b.Kept) + " and " + WholeRate(b.Rate) + " requests a second" + when
}

// BreakRates are the rates between which a gate broke.
func BreakRates(b verdict.Break) string {
	if b.Kept == 0 {
		return "≤ " + WholeRate(b.Rate) + "/s"
	}
	return WholeRate(b.Kept) + "–" + WholeRate(b.Rate) + "/s"
}

// FirstBreak is the break at the lowest rate; nil if no gate has one.
func FirstBreak(gates []verdict.Gate) (first *verdict.Break) {
	for _, g := range gates {
		if g.Break != nil && (first == nil || g.Break.Rate < first.Rate) {
			first = g.Break
		}
	}
	return first
}

// BreakSentences are those of all gates. A gate judges the whole run, so it may pass although the end of a ramp was too much.
func BreakSentences(gates []verdict.Gate) (list []string) {
	for _, g := range slices.DeleteFunc(slices.Clone(gates), func(g verdict.Gate) bool { return g.Break == nil }) {
		text := BreakSentence(g)
		if g.Status == result.Held {
			text += "; over the whole run it was kept"
		}
		list = append(list, text)
	}
	return list
}

// WholeRate is a rate without decimals, unless it is small.
func WholeRate(rate float64) string {
	if rate < 10 {
		return wording.FormatNumber(rate)
	}
	return wording.Count(int64(math.Round(rate)))
}
