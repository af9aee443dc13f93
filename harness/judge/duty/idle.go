package duty

import "strings"

// LaterWork is done if time has passed until the workers took up the rows of a request, in steps that no crash can part.
const LaterWork Kind = "later-work"

// dutyOfIdle is about workers that have done nothing for a request. No wait tells them from workers that wake seldom.
func dutyOfIdle(workers []string) Duty {
	names := strings.Join(workers, " or ")
	return Duty{
		Kind: Worker, Stage: "crash-points", Status: Open, isGap: true, closedBy: LaterWork,
		Text: "the work that it may leave to " + names,
		Why:  "no such work has come",
		asks: "The request has left no work to " + names + " for as long as the test has waited." +
			" If such work comes later, shorten that interval for the test, or write effects_within with its length.",
		waiver: "the request leaves none",
	}
}
