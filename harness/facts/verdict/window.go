package verdict

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
)

// Window is the effect of one fault. A request belongs to a fault if it was in flight at any moment of [FromNS, UntilNS], on a replica that the fault
// struck. A key belongs to it if one of its requests does. What belongs to two faults is counted for each.
type Window struct {
	Fault    int           `json:"fault"` // history.Fault.ID
	Kind     string        `json:"kind"`
	On       string        `json:"on"`
	FromNS   int64         `json:"from_ns"`            // just before it struck
	UntilNS  int64         `json:"until_ns,omitempty"` // when it had healed; 0 if no healing was recorded
	Hits     int64         `json:"bit"`                // connections, statements or processes that it counted as affected
	Attempts int64         `json:"attempts"`
	Answers  WindowAnswers `json:"answers"`
	Keys     int64         `json:"keys"`
	Shared   int64         `json:"shared"` // of Keys: those that belong to another fault too

	P50 stats.Quantile `json:"p50,omitzero"` // of the service times of answered attempts
	P99 stats.Quantile `json:"p99,omitzero"`
	Max time.Duration  `json:"max_ns,omitempty"`

	Unsettled int64         `json:"unsettled"`          // keys without a final answer when it had healed
	Longest   time.Duration `json:"longest_ns"`         // from the heal until the last of them that settled had its answer
	Back      time.Duration `json:"back_ns"`            // from the heal until the last error before the next fault
	BackWhy   string        `json:"back_why,omitempty"` // why Back is unknown; "" if it is known

	Twice *int64 `json:"executed_twice"` // keys executed more than once; nil if that was not judged
	Lost  *int64 `json:"acked_and_lost"` // keys acknowledged whose result is missing or incomplete; nil if that was not judged
	Stuck *int64 `json:"stuck"`          // operations that did not settle in time; nil if that was not judged

	Errors *int64 `json:"errors,omitempty"` // while it lasted and no later fault did, so that each error counts once; older runs lack it

	FailedOpen int64 `json:"failed_open,omitempty"` // further keys that were executed more than once, on routes that fail open
}

// WindowAnswers counts the attempts of a window by their answer.
type WindowAnswers struct {
	OK          int64 `json:"2xx"`
	Conflict    int64 `json:"409_425"`
	Unavailable int64 `json:"503"`
	Failed      int64 `json:"other_5xx"`
	Other       int64 `json:"other"`
	None        int64 `json:"none"` // no answer: lost, or not sent
}
