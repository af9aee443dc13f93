package duty

import (
	"slices"
	"strings"
)

// Gap is a part of the work that a stage has met and could not try. It is a duty of its own, which no stage ticks off.
type Gap struct {
	Obstacle Obstacle `json:"obstacle"`
	At       string   `json:"at,omitempty"` // the job, the library, the file, the answer or the column
}

// The obstacles that leave a gap.
const (
	Undescribed   Obstacle = "undescribed"
	CountedAsWork Obstacle = "counted-as-work"
	WokeOne       Obstacle = "woke-one"
	NoCycle       Obstacle = "no-cycle"
	LastingLock   Obstacle = "lasting-lock"
	Unwatched     Obstacle = "unwatched"
	PausedAnswer  Obstacle = "paused-answer"
	Overwritten   Obstacle = "overwritten"
	UnprovenTotal Obstacle = "unproven-total"
	FailedTrial   Obstacle = "failed-trial"
	CannotLag     Obstacle = "cannot-lag"
	NoTick        Obstacle = "no-tick"
	ReadsClock    Obstacle = "reads-clock"

	RefusedAtLimit    Obstacle = "refused-at-limit"
	UnfinishedAtLimit Obstacle = "unfinished-at-limit"
)

// gaps has the duty that each of them leaves undone. Gap.At follows its text.
var gaps = map[Obstacle]Duty{
	Undescribed: {
		Kind: Job, Stage: "crash-points", Text: "retries and leases of the jobs of",
		Why: "that library is not supported; describe it under job_libraries",
	},
	CountedAsWork: {
		Kind: Job, Stage: "crash-points", Text: "retries and leases of the jobs of",
		Why: "evidence.executions counts its own records as the work; let that query read what the job writes",
	},
	WokeOne: {
		Kind: Overlap, Stage: "explore", Text: "two workers with the same work in the job",
		Why: "the work woke only one of them; describe its queue under job_libraries",
	},
	NoCycle: {
		Kind: Overlap, Stage: "explore", Text: "two workers with the same work in the job",
		Why: "that job did not run in time; shorten its interval for the test, or raise effects_within",
	},
	LastingLock: {
		Kind: Overlap, Stage: "explore", Text: "a lock that expires during the job",
		Why: "an earlier release ran this test; test again",
	},
	Unwatched: {
		Kind: File, Stage: "explore", Text: "what races and faults make the service write to",
		Why: "files are compared only after a retry; list that work under evidence, or name a log under not_compared",
	},
	PausedAnswer: {
		Kind: OneProcess, Stage: "explore", Text: "all orders of two duplicates in one process",
		Why: "that search ended at a wrong answer which its own pauses may have caused; let the service wait longer in tests",
	},
	Overwritten: {
		Kind: Pair, Stage: "compete", Text: "two requests with different locks on one row of",
		Why: "it found no second such request. The request locks one row there, and may overwrite another one with what it has " +
			"read before. Lock that row too, or give the data a third row; if a login names the first, list two logins under users",
	},
	UnprovenTotal: {
		Kind: Pair, Stage: "compete", Text: "to confirm that two jobs at once lose an update of",
		Why: "it cannot set that number. Its value was different when the jobs ran one after the other. " +
			"If each job adds to it or takes from it, lock its row before you read it",
		sawHarm: true,
	},
	FailedTrial: {
		Kind: Pair, Stage: "compete", Text: "the jobs of two different requests at once",
		Why: "a request failed that had succeeded from the same data; read the log of the service, and test again",
	},
	CannotLag: {
		Kind: Replica, Stage: "fail-open", Text: "a retry that reads older data at",
		Why: "only a replica of PostgreSQL can be made to lag. The service only reads at that address, also what it has just written " +
			"elsewhere; look for the key where it is written",
	},
	NoTick: {
		Kind: Timer, Stage: "timers", Text: "the jobs of its scheduler",
		Why:    "none has run while the test waited; let them run each minute for the test, as with start.env",
		waiver: "they do no work for this request",
	},
	ReadsClock: {
		Kind: Timer, Stage: "timers", Text: "the work of the timer at",
		Why:    "it looked at the clock and did nothing when the test fired it; shorten its period to 2 s for the test, as with start.env",
		waiver: "it does no work for this request",
	},
	RefusedAtLimit: {
		Kind: Limit, Stage: "compete", Text: "to confirm that a duplicate at a limit gets",
		Why: "only a limit that the test had brought near has shown that",
		asks: "A request was executed and reached a limit that the test had brought near. Its duplicate was then refused like a new request, " +
			"so its client thinks that it has failed. Look for the key after you have the lock, and before you check the limit.",
		sawHarm: true,
	},
	UnfinishedAtLimit: {
		Kind: Limit, Stage: "compete", Text: "all orders of two duplicates that reach a limit",
		Why: "that search did not end; begin with enough for only one execution",
	},
}

// Text says what was not tried.
func (g Gap) Text() string { return strings.TrimSpace(gaps[g.Obstacle].Text + " " + g.At) }

// String is the line after "Not checked" in a result without duties.
func (g Gap) String() string { return g.Text() + ", since " + gaps[g.Obstacle].Why }

// ownGaps are those that concern this execution. A job library may serve other routes only.
func (e Execution) ownGaps() []Gap {
	return slices.DeleteFunc(slices.Clone(e.Gaps), func(g Gap) bool {
		kind := gaps[g.Obstacle].Kind
		return e.Repeats && kind != Pair || kind == Job && !e.HasJob
	})
}

func (e Execution) dutiesOfGaps() (duties []Duty) {
	for _, g := range e.ownGaps() {
		d := gaps[g.Obstacle]
		d.Text, d.Status, d.isGap = g.Text(), Open, true
		duties = append(duties, d)
	}
	return duties
}

// IsAmong reports whether what a stage did closes the duty.
func (d Duty) IsAmong(did []Kind) bool {
	return !d.isGap && slices.Contains(did, d.Kind) || slices.Contains(did, d.closedBy)
}

// DelayedWork is the line after "Not checked" for a queue with jobs that are due after the test.
func DelayedWork(queue string) string {
	return "the work of jobs of the " + queue + " that are due in more than a minute, and whether a fault loses such a job"
}

// Covers lists the lines of single stages whose place the duties take. e may be nil.
func (e *Execution) Covers() (lines []string) {
	if e == nil {
		return nil
	}
	for _, g := range e.ownGaps() {
		lines = append(lines, g.Text(), g.String())
	}
	if e.Repeats {
		return lines
	}
	for _, queue := range e.Delays {
		lines = append(lines, DelayedWork(queue))
	}
	return lines
}
