package bench

import (
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// KindService is the Kind of a result that holds a Service and no grid.
const KindService = "service"

// Service is a benchmark of the services of one or two target files.
type Service struct {
	Rate    float64        `json:"rate"`            // requests a second during the rounds, to all targets together
	Targets []Measured     `json:"targets"`         // the target, then its baseline if it has one
	Origin  verdict.Origin `json:"origin,omitzero"` // of the target
	// MaxRegression is the share by which the target's typical latency may exceed that of the baseline.
	MaxRegression float64 `json:"max_regression,omitempty"`
}

// RequestKind is a kind of request to a service.
type RequestKind string

// The kinds of requests.
const (
	FirstRequest     RequestKind = "first"     // under a new key
	ReplayRequest    RequestKind = "replay"    // under a key that has its answer
	DuplicateRequest RequestKind = "duplicate" // one of several at one instant under a new key
	KeylessRequest   RequestKind = "keyless"   // without a key
	ProxiedRequest   RequestKind = "proxied"   // a first request while proxies record its statements
)

// RequestKinds are all kinds, in the order of tables.
var RequestKinds = []RequestKind{FirstRequest, ReplayRequest, DuplicateRequest, KeylessRequest, ProxiedRequest}

// Measured is all that was measured of one target file. A stage that did not run has left nothing.
type Measured struct {
	Name   string `json:"name"`
	Route  string `json:"route,omitempty"`
	File   string `json:"file"`
	Digest string `json:"sha256"` // of the target file

	Latency    []Latency   `json:"latency,omitempty"`
	Traces     []Trace     `json:"traces,omitempty"`
	Claim      string      `json:"claim,omitempty"` // how the claim was found, or why none is marked
	Contention *Contention `json:"contention,omitempty"`
	Storm      *Storm      `json:"storm,omitempty"`
	Search     *RateSearch `json:"rate_search,omitempty"`
	Once       Once        `json:"at_most_once"`
	Notes      []string    `json:"notes,omitempty"`
}

// Latency is the response times of one kind of request, counted from when each was due.
type Latency struct {
	Kind      RequestKind   `json:"kind"`
	Summary   stats.Summary `json:"summary"`
	Conflicts int64         `json:"conflicts,omitempty"` // answers that were no success, and that a repeated request may get
	Failed    int64         `json:"failed,omitempty"`    // other answers, and requests without one; their times are left out
	Failure   string        `json:"failure,omitempty"`   // the first of them
	Rounds    []Round       `json:"rounds,omitempty"`
}

// Round is the typical latency of one kind of request in one round; 0 where it has no sample. The typical latency is the geometric mean, which
// varies less than the median on a busy machine, and which a few stalls change little.
type Round struct {
	Typical time.Duration `json:"typical_ns"`
	// Even and Odd are those of every other request. Their difference is noise.
	Even time.Duration `json:"even_ns"`
	Odd  time.Duration `json:"odd_ns"`
}

// Typical is the geometric mean of those times that are above 0; 0 if there are none.
func Typical(times []time.Duration) time.Duration {
	var sum, n float64
	for _, t := range times {
		if t > 0 {
			sum, n = sum+math.Log(float64(t)), n+1
		}
	}
	if n == 0 {
		return 0
	}
	return time.Duration(math.Exp(sum / n))
}

// Typical is the typical latency of all rounds.
func (l Latency) Typical() time.Duration {
	var times []time.Duration
	for _, r := range l.Rounds {
		times = append(times, r.Typical)
	}
	return Typical(times)
}

// Find returns the latency of a kind of request; false if none was sent.
func (m Measured) Find(kind RequestKind) (Latency, bool) {
	i := slices.IndexFunc(m.Latency, func(l Latency) bool { return l.Kind == kind })
	if i < 0 {
		return Latency{}, false
	}
	return m.Latency[i], true
}

// Trace is what one kind of request sends to the stores, measured one request at a time.
type Trace struct {
	Kind    RequestKind `json:"kind"`
	Total   Times       `json:"total"`   // from the sending to the answer
	Outside Times       `json:"outside"` // the part of it in which no statement ran
	// These are means for each request.
	RoundTrips  float64 `json:"round_trips"`
	Commits     float64 `json:"commits"`     // of SQL transactions that changed rows
	Connections float64 `json:"connections"` // new ones to a store
	Occasional  float64 `json:"occasional"`  // statements that fewer than half of the requests send
	// Statements are those that at least half of the requests send, in the order of their start.
	Statements []Statement `json:"statements,omitempty"`
}

// Statement is one statement, command or call of a kind of request.
type Statement struct {
	Store string        `json:"store"`
	Text  string        `json:"text"`            // without its values
	Start time.Duration `json:"start_ns"`        // median time since the request was sent
	Times Times         `json:"times"`           // from its arrival at the proxy to the end of its answer
	Claim bool          `json:"claim,omitempty"` // after it, a duplicate can no longer execute
}

// Contention is what concurrent duplicates wait for in an SQL database.
type Contention struct {
	Duplicates int `json:"duplicates"` // requests for each key
	// Wait is how much longer the locking statements of one key took than they do alone, for each request but one.
	Wait       Times              `json:"wait"`
	Statements []WaitingStatement `json:"statements,omitempty"` // the longest wait first
}

// WaitingStatement is a statement that takes longer among duplicates.
type WaitingStatement struct {
	Text  string        `json:"text"`
	Claim bool          `json:"claim,omitempty"`
	Alone time.Duration `json:"alone_ns"` // its median without a duplicate
	Times Times         `json:"times"`    // among duplicates
	Share float64       `json:"share"`    // of the whole wait
}

// Storm is the latency of first requests under other keys, in turns without and with a storm on one key.
type Storm struct {
	Rate      float64 `json:"rate"`       // of the other keys, a second
	StormRate float64 `json:"storm_rate"` // requests a second under the one key
	Burst     int     `json:"burst"`      // of them at one instant
	Quiet     Latency `json:"quiet"`
	During    Latency `json:"during"`
}

// Once is the result of the check for second executions.
type Once struct {
	Status     result.Status `json:"status"`
	Keys       int           `json:"keys"`          // that were answered with success
	By         []string      `json:"by,omitempty"`  // what was counted
	Why        string        `json:"why,omitempty"` // unless it held
	NotChecked []string      `json:"not_checked,omitempty"`
}
