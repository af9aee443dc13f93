package verdict

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// RunSchema is the version of run.json.
const RunSchema = 1

// Share is one of several parts of a run.
type Share struct {
	Number int `json:"number"` // from 1
	Of     int `json:"of"`
}

// Run is the content of run.json: what was run, on which machine, and the results. The reports are made from it and from the history file.
type Run struct {
	Schema     int             `json:"schema"`
	Seal       string          `json:"seal,omitempty"` // SHA-256 of the whole file, with zeros in its own place; Save sets it
	Tool       string          `json:"tool"`           // version and revision of idemstorm
	Scenario   string          `json:"scenario"`
	Summary    string          `json:"summary"` // the scenario's own sentence
	Seed       uint64          `json:"seed"`
	Share      *Share          `json:"share,omitempty"` // the run sent only a part of its plan
	PlanDigest string          `json:"plan_digest"`     // SHA-256 of all operations; the same seed can give another plan in another version
	Reproduce  string          `json:"reproduce"`       // the exact command line
	Started    time.Time       `json:"started"`         // wall clock at the run's zero
	Took       time.Duration   `json:"took_ns"`
	Subject    string          `json:"subject"` // one line: the server, variant and replicas
	Variant    string          `json:"variant,omitempty"`
	Target     string          `json:"target,omitempty"`   // the target file, if there is one
	Consumer   bool            `json:"consumer,omitempty"` // the operations are messages
	Facts      []Fact          `json:"facts"`              // environment: CPU, kernel, PostgreSQL and its settings, versions
	Counts     Counts          `json:"counts"`
	Latency    []stats.Summary `json:"latency"`
	Faults     []history.Fault `json:"faults,omitempty"`
	Timeline   []Slot          `json:"timeline,omitempty"` // outcomes over time, for the chart
	Cases      []Case          `json:"cases,omitempty"`    // the operations behind the counterexamples, so that a report needs no other file
	Recovery   []Recovery      `json:"recovery,omitempty"`
	Windows    []Window        `json:"fault_windows,omitempty"` // the effects of each fault
	Processes  int             `json:"processes,omitempty"`     // how many the harness started and watched
	Crashes    []Crash         `json:"crashes,omitempty"`       // of these processes, one entry for each that crashed
	Doubts     []string        `json:"doubts,omitempty"`        // the load generator's own doubts, such as a phase that was cut short; the verdict's doubts include them
	Late       []string        `json:"late,omitempty"`          // why the latencies are doubtful; only the service's own time then decides a latency limit
	Verdict    Verdict         `json:"verdict"`
	Endpoints  []Endpoint      `json:"endpoints,omitempty"` // in the order of the plan
	Files      []string        `json:"files"`               // names of the other files of the run

	Failures []Failure `json:"failures,omitempty"` // the attempts without a success, by status and text
	Ramps    []Ramp    `json:"ramps,omitempty"`

	Explored []Explored `json:"explored,omitempty"`

	Origin Origin `json:"origin,omitzero"`
	Parent string `json:"parent,omitempty"` // the page of its suite or test, from its own folder

	Terms result.Terms `json:"terms,omitzero"` // none for a stage of a test, which weighs its findings itself

	Network Network  `json:"network,omitzero"`
	Logged  []Logged `json:"logged,omitempty"` // for the first 5xx answers of a run without faults

	Redacted []string `json:"redacted,omitempty"` // files in which secrets were replaced; plan_digest is that of the real requests

	Digests map[string]Digest `json:"digests,omitempty"` // of the other files at the end of the run, by name
	Damage  []string          `json:"damage,omitempty"`  // damage found when the run was read again; kept when run.json is written again

	TooRedacted bool `json:"too_redacted,omitempty"` // its saved files do not lead to its verdict; Damage says so too
}

// Digest shows whether a file was changed.
type Digest struct {
	SHA256 string `json:"sha256"` // hexadecimal
	Bytes  int64  `json:"bytes"`
}

// Fact is one line about the environment.
type Fact struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Counts are the totals of a history.
type Counts struct {
	Operations int64            `json:"operations"`          // that were begun
	NotBegun   int64            `json:"not_begun,omitempty"` // the other operations of the plan
	Attempts   int64            `json:"attempts"`
	Returned   int64            `json:"returned"`
	Lost       int64            `json:"lost"`
	Unsent     int64            `json:"unsent"`
	Cut        int64            `json:"cut,omitempty"` // sent only in part
	Answers    map[string]int64 `json:"answers"`       // by contract answer
	Keys       int64            `json:"keys"`          // of the operations that were begun
}

// Slot is one interval of the time axis: how many attempts ended in it, by answer or "lost"/"unsent", and the slowest.
type Slot struct {
	AtNS  int64            `json:"at_ns"`
	ForNS int64            `json:"for_ns"`
	Ended map[string]int64 `json:"ended"`
	P50   time.Duration    `json:"p50_ns"`
	Max   time.Duration    `json:"max_ns"`
	Late  time.Duration    `json:"late_ns,omitempty"` // the longest delay after the due time of an attempt that was sent in it

	Due ResponseTimes `json:"due,omitzero"` // of the attempts that were due in it; p50_ns and max_ns count from sending
}

// Endpoint are the totals of one endpoint.
type Endpoint struct {
	Route      string           `json:"route"` // the short name that latency series begin with
	Endpoint   string           `json:"endpoint"`
	Operations int64            `json:"operations"`
	Attempts   int64            `json:"attempts"`
	Ended      map[string]int64 `json:"ended"` // by contract answer, or lost, unsent, cut
	P50        stats.Quantile   `json:"p50"`   // of the service times of answered attempts
	P99        stats.Quantile   `json:"p99"`
	Max        time.Duration    `json:"max_ns"`

	Keys    int64  `json:"keys,omitempty"`    // that were sent; 0 for a route that ignores them
	Errors  int64  `json:"errors,omitempty"`  // attempts, as in Run.Failures
	Doubled *int64 `json:"doubled,omitempty"` // violations of at-most-once; missing if that is not known for each route
	Lost    *int64 `json:"lost,omitempty"`    // likewise of acked-durable
}

// Case is one operation of a counterexample with all its attempts and their classified answers.
type Case struct {
	Operation history.Operation `json:"operation"`
	Attempts  []history.Attempt `json:"attempts"`
	Answers   []string          `json:"answers"`          // one for each attempt, by contract; "" for a lost one
	Traces    []string          `json:"traces,omitempty"` // the id of each attempt's trace; missing if the run sent none
}

// Recovery is how long keys needed after a fault.
type Recovery struct {
	Fault     int           `json:"fault"` // history.Fault.ID
	Name      string        `json:"name"`
	Unsettled int64         `json:"unsettled"` // keys without a final answer when it healed
	Longest   time.Duration `json:"longest_ns"`
}

// Logged is what a process of the service wrote while it answered an attempt.
type Logged struct {
	Attempt history.Ref `json:"attempt"`
	Lines   []string    `json:"lines"`
}
