// Package history defines the facts of a run: the planned operations, the attempts with their answers, the faults, and the rows read afterwards. It also
// defines the files that pass them from one stage to the next.
//
// All times are nanoseconds since the run's zero, on the load generator's monotonic clock. An interval [Sent, Done] is closed: the request may have taken
// effect at any moment of it. No field says whether an attempt succeeded: harness/judge/invariant judges that.
package history

import "time"

// Operation is one request that a client wants to have executed. The plan fixes it before the run. It may take several attempts, all with the same key,
// path and body.
type Operation struct {
	ID     int64  `json:"id"` // from 1, unique in the run; every later fact refers to it
	Phase  string `json:"phase"`
	Client int    `json:"client"`          // the client that performs it, from 0; operations of a client are sequential in a closed loop
	DueNS  int64  `json:"due_ns"`          // open loop: intended send time since the phase began; 0 in a closed loop
	Group  int64  `json:"group,omitempty"` // operations of one non-zero group are released at one instant
	After  int64  `json:"after,omitempty"` // an operation that must have ended before this one is sent

	Route       string            `json:"route"` // route id of the contract
	User        int64             `json:"user"`  // the user whose credentials are sent; 0 sends none, ServiceUser a service token
	Method      string            `json:"method"`
	Path        string            `json:"path"`
	Keys        []string          `json:"keys,omitempty"` // Idempotency-Key header lines as sent; none, one, or (malformed) several
	Key         string            `json:"key,omitempty"`  // the canonical key these lines mean; "" when absent or malformed
	Request     string            `json:"request"`        // identity of the request: equal Key and Request mean the same request, even if the bodies are written differently
	Spelling    string            `json:"spelling,omitempty"`
	Differs     string            `json:"differs,omitempty"` // what is different after the operation After, as a clause for reports
	ContentType string            `json:"content_type,omitempty"`
	Headers     map[string]string `json:"headers,omitempty"` // of this request alone; they replace those of its endpoint and user
	Body        []byte            `json:"body,omitempty"`    // base64 in the file, since bodies need not be text
	Replica     int               `json:"replica,omitempty"` // from 1; 0 takes the next in turn

	Variation string `json:"variation,omitempty"` // how it differs from the usual request to its endpoint, where a server may keep its keys apart

	DeadlineNS int64  `json:"deadline_ns"`          // bound on one attempt; the outcome is unknown when it passes
	GiveUpNS   int64  `json:"give_up_ns,omitempty"` // the client hangs up its first attempt after this long
	CutBody    int64  `json:"cut_body,omitempty"`   // the first attempt leaves out this many bytes at the end of its body, and the client closes the connection
	SlowNS     int64  `json:"slow_ns,omitempty"`    // the first attempt's body is sent in pieces, over this long
	Twin       bool   `json:"twin,omitempty"`       // the first attempt is sent on two connections, with the last bytes at one instant
	Retry      string `json:"retry,omitempty"`      // name of the retry policy in the plan's spec; "" never retries
	Hold       *Hold  `json:"hold,omitempty"`       // the first attempt is held while the others of its group are sent; nil: it is not
	Once       bool   `json:"once,omitempty"`       // it is not retried after the phases: the answer that it gets is judged
	Token      string `json:"token,omitempty"`      // part of the body, to find the execution in evidence without keys
}

// Hold says where a request is held between two of its statements, and for how long.
type Hold struct {
	At    int   `json:"at"`              // 1: before its first statement, 2: before its second, …; -1: after its last one, before the answer, -2: before its last one, …; 0: in the middle
	Free  bool  `json:"free,omitempty"`  // only places outside a transaction count, from the second step on: there a claim is saved, and nothing is locked; if there is none, all count
	ForNS int64 `json:"for_ns"`          // at most; it ends earlier when the others of the group have their final answers, or wait for this request
	Stall Stall `json:"stall,omitempty"` // what happens to the server process meanwhile
}

// Stall is what happens to the process of a held request. The zero value leaves the process alone.
type Stall string

// The stalls.
const (
	StallPause Stall = "pause" // it is paused while the request is held, so that its other threads stand still too
	StallKill  Stall = "kill"  // it is killed, and started again
)

// Scope is what a key belongs to beside its user: an endpoint, with the variation of the operation if it has one.
func Scope(endpoint, variation string) string {
	if variation == "" {
		return endpoint
	}
	return endpoint + " with " + variation
}

// ServiceUser as Operation.User sends the service token: a caller without a user.
const ServiceUser int64 = -1

// Deadline is the bound on one attempt.
func (o Operation) Deadline() time.Duration { return time.Duration(o.DeadlineNS) }

// ControlRoute is the route whose usual answers this operation gets; "" for a variation, which may get others.
func (o *Operation) ControlRoute() string {
	if o.Variation != "" {
		return ""
	}
	return o.Route
}
