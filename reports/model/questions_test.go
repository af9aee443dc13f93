package model

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

func TestTheNextStepWorksAfterEachOfferedAnswer(t *testing.T) {
	offer := func(fields ...string) (q combined.Question) {
		for _, field := range fields {
			q.Fixes = append(q.Fixes, result.Fix{Field: field})
		}
		return q
	}
	saved := offer("once", "not_compared")
	flow := offer("must_not_repeat", "may_repeat")
	late := offer("effects_within")
	for name, c := range map[string]struct {
		questions []combined.Question
		want      string
	}{
		"saved facts are enough":        {[]combined.Question{saved}, "idemstorm check out"},
		"one answer needs a new test":   {[]combined.Question{flow}, "idemstorm test shop.yaml"},
		"each answer needs a new test":  {[]combined.Question{late}, "idemstorm test shop.yaml"},
		"one question needs a new test": {[]combined.Question{saved, flow}, "idemstorm test shop.yaml"},
	} {
		v := Test{Exit: verdict.ExitInconclusive, Questions: c.questions, dir: "out"}
		v.Target = "shop.yaml"
		if next := v.NextStep(); next == nil || next.Command != c.want {
			t.Errorf("%s: the next step is %q, want %q", name, next, c.want)
		}
	}
}
