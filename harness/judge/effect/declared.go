package effect

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// Declared is what the target file says about the places of a service.
type Declared struct {
	NotCompared []string `json:"not_compared,omitempty"` // may change with each attempt
	Once        []string `json:"once,omitempty"`         // are effects, however they behave
	Counted     []string `json:"counted,omitempty"`      // tables of evidence.executions
	Elsewhere   []string `json:"elsewhere,omitempty"`    // tables of stored keys and replays, which have rules of their own
	MayLose     []string `json:"may_lose,omitempty"`     // may be lost in a test, but never repeated; see also CallsTo
	MayRepeat   []string `json:"may_repeat,omitempty"`   // may be repeated in a test, but never lost
	OnceCalls   []string `json:"once_calls,omitempty"`   // kinds of calls that the rule about calls counts
	OwnQueues   []string `json:"own_queues,omitempty"`   // the tables of messages that the service consumes itself
	Deferred    bool     `json:"deferred,omitempty"`     // the service acts after it has answered
	Workers     bool     `json:"workers,omitempty"`      // it has companions, or jobs that the test follows
	Scheduler   bool     `json:"scheduler,omitempty"`    // it has companions, and its project shows a scheduler
	Shared      bool     `json:"shared,omitempty"`       // others use the service at the same time
	NoEvidence  bool     `json:"no_evidence,omitempty"`  // only the captured changes show executions
	NoKeys      bool     `json:"no_keys,omitempty"`      // a failed operation cannot be tried again under another key
	Consumer    bool     `json:"consumer,omitempty"`     // the operations are messages

	AuditsReplays bool `json:"audits_replays,omitempty"` // by its profile, a replay writes an audit row of its own kind

	Rewound   bool `json:"rewound,omitempty"`   // all operations begin with the same data, so equal values prove nothing
	Identical bool `json:"identical,omitempty"` // they also have the same key

	Drafts          []string `json:"drafts,omitempty"`           // kinds of calls that move no money until another call confirms them
	UndeclaredCalls []string `json:"undeclared_calls,omitempty"` // kinds of calls to hosts that the file does not name

	JobRecords []JobRecord `json:"job_records,omitempty"` // of the job libraries that were found
	Sessions   []Session   `json:"sessions,omitempty"`    // that were found
	Proofs     []Proof     `json:"proofs,omitempty"`      // that edits of the data have given
}

// MayHaveJobs reports whether a job may do a part of the work. A stage that runs the jobs itself sees no late work.
func (d Declared) MayHaveJobs() bool { return d.Deferred || d.Workers }

// Words name the parts of the test.
func (d Declared) Words() contract.Words { return contract.WordsOf(d.Consumer) }

// ignores reports whether not_compared names a place. once wins, unless not_compared names a part of what it names.
func (d Declared) ignores(p Place) bool { return p.namedBy(d.NotCompared) > p.namedBy(d.Once) }

// namesOnceIn reports whether once names a table, or a part of it.
func (d Declared) namesOnceIn(table string) bool {
	return slices.ContainsFunc(d.Once, func(entry string) bool {
		return strings.HasPrefix(entry, table+".") || Place{Table: table}.In([]string{entry})
	})
}
