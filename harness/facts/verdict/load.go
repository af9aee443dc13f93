package verdict

import "time"

// ResponseTimes are the times of the attempts that were due in one interval, from then to their answer or time-out.
type ResponseTimes struct {
	Count int64         `json:"count"`
	P50   time.Duration `json:"p50_ns"`
	P99   time.Duration `json:"p99_ns"` // of fewer than 100, the slowest
}

// Failure counts the attempts that ended without a success in the same way.
type Failure struct {
	Ended   string `json:"ended"` // the contract answer, or lost, unsent, cut
	Status  int    `json:"status,omitempty"`
	Cause   string `json:"cause,omitempty"` // why there was no answer
	Text    string `json:"text,omitempty"`  // the beginning of the body; where bodies differ in their ids and numbers, these are left out
	Error   bool   `json:"error,omitempty"` // a 5xx, a 429 or no answer; otherwise it is a refusal, or the client stopped waiting
	Count   int64  `json:"count"`
	FirstNS int64  `json:"first_ns"`
	LastNS  int64  `json:"last_ns"`
}

// Ramp is a phase whose planned rate changes evenly.
type Ramp struct {
	Phase   string  `json:"phase"`
	FromNS  int64   `json:"from_ns"`
	UntilNS int64   `json:"until_ns"` // as planned
	From    float64 `json:"from"`     // arrivals a second
	To      float64 `json:"to"`
}

// Break is the step of a ramp at which a limit broke: it was not kept at any higher rate.
type Break struct {
	Phase string  `json:"phase"`
	AtNS  int64   `json:"at_ns"`          // the middle of the step
	Kept  float64 `json:"kept,omitempty"` // arrivals a second at the upper end of the last step within the limit; 0 if there is none
	Rate  float64 `json:"rate"`           // at the upper end of the step that broke it
}
