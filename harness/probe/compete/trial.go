package compete

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Trial describes one operation of the test. All trials begin with the same data. This trial sets a stock to 1, and
// then sends the main request and its retry:
//
//	Trial{Edits: []capture.Edit{stockOfOne}, Duplicate: true, Order: []int{0, 1}}
type Trial struct {
	Edits  []capture.Edit // come first
	Fill   int            // then the main request is sent this often, each time as a new operation
	Order  []int          // then these requests are sent in turn: 0 is the main one, 1 the second. A race sends both
	Amount Replacement    // in each request

	AfterWait []capture.Edit // follow the first 429, whose request is then sent again

	// Without these three fields, the second request is as Runner.Prepare has made it.
	Duplicate bool            // each request is a copy of the first one, with its key
	Vary      Variation       // makes the second request differ from the main one
	Ways      []target.Target // replace the second request. They are sent up to the first answer that is no 4xx

	Retried        bool // in a race, the sender of the second request then sends the main request again
	AwaitJobs      bool // the jobs of each request end before the next request is sent
	CheckRules     bool // fill in Result.Harmful
	Unjudged       bool // the state is a guess, so the report does not mention what happens, such as an unfinished job
	RestartOnError bool // a 5xx may have left a transaction open, so the servers are replaced
	On429          On429
}

// Replacement is another value for a field of a request, such as 250 for "pages". The zero value changes nothing.
type Replacement struct {
	Field request.Field
	Value string
}

// In returns a request with the new value.
func (r Replacement) In(sent request.Request) request.Request {
	if r == (Replacement{}) {
		return sent
	}
	return sent.With(r.Field, r.Value)
}

// On429 says how a Runner treats the status 429, which may come from a rate limit or from a quota.
type On429 int

// The ways to treat that status.
const (
	WaitOrStop   On429 = iota // wait for the rate limit; if that is in vain, end the stage with an error
	WaitOrReport              // wait; if that is in vain, return the answer
	Report                    // return the answer at once, like any other refusal
)

// IsMadeUp reports whether the trial has a value that the test has chosen. Such a value may crash a correct server.
func (t Trial) IsMadeUp() bool {
	return len(t.Edits) > 0 || t.Amount != (Replacement{}) || t.Vary != (Variation{})
}

func (t Trial) sending(order ...int) Trial {
	t.Order = order
	return t
}

func (t Trial) with(edits ...capture.Edit) Trial {
	t.Edits = capture.Join(t.Edits, edits...)
	return t
}

// duplicated makes the second request a copy of the first.
func (t Trial) duplicated() Trial {
	t.Duplicate, t.Vary = true, Variation{}
	return t
}

// isSingle reports whether the trial sends the main request once at most, and no other request.
func (t Trial) isSingle() bool { return t.Fill == 0 && !slices.Contains(t.Order, 1) }

// key is equal for two trials that do the same to the service.
func (t Trial) key() string {
	if t.isSingle() {
		t.Duplicate, t.Vary = false, Variation{}
	}
	t.Unjudged, t.On429 = false, WaitOrStop
	return fmt.Sprintf("%#v", t)
}

// Result is what a trial has done.
type Result struct {
	Played  bool            // false if the store has refused an edit, or if the stage has ended
	Answers []serial.Answer // in the order of sending. Only duplicates and Ways go on after a request that fails
	Rows    Changes         // by the edits, the requests and their jobs
	Work    []serial.Row    // the rows, keys, calls and messages that a race would compare
	Steps   []schedule.Step // only from Runner.Trace

	Wait time.Duration // that the last answer asks for; 0 if it names none

	Harmful       bool // a process has crashed, or a rule under "always" is broken
	EditedSession bool // one of Trial.Ways has done more to a session than renew it
}

// successes counts the requests before the first one that has failed: 2 for the answers 201, 201, 402.
func (r Result) successes() int {
	for n, a := range r.Answers {
		if !a.IsSuccess() {
			return n
		}
	}
	return len(r.Answers)
}

// succeeded reports whether the first request has succeeded.
func (r Result) succeeded() bool { return r.successes() > 0 }

func (r Result) has429() bool {
	return slices.ContainsFunc(r.Answers, func(a serial.Answer) bool { return a.Status == http.StatusTooManyRequests })
}

// last is the last answer. Its status is 0 if no request was sent.
func (r Result) last() serial.Answer {
	if len(r.Answers) == 0 {
		return serial.Answer{}
	}
	return r.Answers[len(r.Answers)-1]
}

func isRefusal(a serial.Answer) bool { return a.Status/100 == 4 }

// Variation is one other value in the second request, or another sender. The zero value changes nothing.
type Variation struct {
	Replacement
	User int // from 0
}

// Name says what differs, such as "reader".
func (v Variation) Name() string {
	if v.User > 0 {
		return "user"
	}
	return cmp.Or(v.Field.Key, string(v.Field.In))
}
