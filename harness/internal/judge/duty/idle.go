package duty

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
)

// dutyOfIdle is about workers that have done nothing for a request. No wait tells them from workers that wake seldom.
func dutyOfIdle(workers []string) Duty {
	names := strings.Join(workers, " or ")
	return Duty{
		Kind: Worker, Stage: "crash-points", Status: Open, isGap: true, isIdle: true,
		Text: "the work that it may leave to " + names,
		Why:  "no such work has come",
		asks: "The request has left no work to " + names + " for as long as the test has waited.",
	}
}

func (d Duty) askAboutIdle() result.Question {
	return result.Question{
		Kind: result.OpenDuty,
		Text: d.asks + " If such work comes later, shorten that interval for the test, or write effects_within with its length.",
		Fixes: []result.Fix{
			{If: "the request leaves none", Field: result.FieldUntested, Value: string(d.Kind), List: true},
		},
	}
}
