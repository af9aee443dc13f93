// Package workload turns the workload of a scenario and a seed into a plan. The plan fixes every operation before the first request is sent: its id,
// key, body, due time, client and retry policy. The same input always gives the same operations, byte for byte.
package workload

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Duration is a time.Duration that a scenario file writes as "250ms" or "2s".
type Duration time.Duration

// Spec is the workload part of a scenario file.
type Spec struct {
	Fixture Fixture          `yaml:"fixture"`
	Retries map[string]Retry `yaml:"retries"` // policies by name, for phases to refer to
	Phases  []Phase          `yaml:"phases"`  // in order; the next starts when the one before has ended
}

// Fixture is what the subject is asked to hold before the run.
type Fixture struct {
	Users     int    `yaml:"users" json:"users"`
	Positions int    `yaml:"positions" json:"positions"` // per user
	Cash      string `yaml:"cash" json:"cash"`           // opening balance of each user, such as "1000000.00"
}

// Loop says when operations of a phase are sent.
type Loop string

// The loops. In a closed loop a client sends its next operation after the last one has ended. In an open loop operations are sent when they are due.
const (
	Closed Loop = "closed"
	Open   Loop = "open"
)

// Arrivals says how the due times of an open loop are spaced.
type Arrivals string

// The arrivals. Poisson arrivals are random and independent, like those of many clients. Their number is the same as that of constant ones.
const (
	Constant Arrivals = "constant"
	Poisson  Arrivals = "poisson"
)

// Phase is one stretch of the workload: one shape of traffic, with its numbers. Which numbers a shape uses, its file says.
type Phase struct {
	Name     string   `yaml:"name"`
	Shape    string   `yaml:"shape"` // race, again, storm, traffic, spellings, malformed, rivals, situations, draft, held, stalled, turns: see Shapes
	At       Duration `yaml:"at"`    // it begins no earlier than this since the run's zero, as faults do
	Loop     Loop     `yaml:"loop"`
	Clients  int      `yaml:"clients"`  // closed loop: how many; open loop: bound on requests in flight
	Rate     float64  `yaml:"rate"`     // open loop: arrivals a second
	Arrivals Arrivals `yaml:"arrivals"` // open loop: constant or poisson
	For      Duration `yaml:"for"`      // open loop: length; the count of operations follows
	Bound    Duration `yaml:"bound"`    // the phase is stopped after this long whatever happens

	RampTo float64 `yaml:"ramp_to,omitempty"` // open loop: the rate changes evenly from rate to this one

	LeadIn bool `yaml:"lead_in,omitempty"` // it runs before all faults: their times, and those of the other phases, count from its end

	Keys       int            `yaml:"keys"`       // distinct keys; in an open loop the number of arrivals decides
	Duplicates int            `yaml:"duplicates"` // operations a key
	Hot        float64        `yaml:"hot"`        // share of operations that go to a few hot keys, 0 to 1
	Refused    float64        `yaml:"refused"`    // share of keys whose action the subject must refuse (not enough cash), 0 to 1
	Mix        map[string]int `yaml:"mix"`        // weight by route id
	Of         string         `yaml:"of"`         // again: the earlier phase whose keys it uses
	Every      int            `yaml:"every"`      // again: one of so many keys is sent again, such as every 2nd; default all
	Replica    int            `yaml:"replica"`    // from 1: every operation goes to this one; 0 takes turns
	Service    bool           `yaml:"service"`    // operations carry the service token: keys without a user

	Hold      Duration `yaml:"hold"`      // longest time for which a request is held; default: a tenth of the deadline
	Stall     Stall    `yaml:"stall"`     // what happens to the server process of a held request: pause or kill
	Deadline  Duration `yaml:"deadline"`  // bound on one attempt
	GiveUp    Duration `yaml:"give_up"`   // clients hang up their first attempt after a time up to this
	Impatient float64  `yaml:"impatient"` // share of operations that give up so, 0 to 1
	Retry     string   `yaml:"retry"`     // policy name; empty never retries
	Manners   Manners  `yaml:"manners"`   // how clients misbehave while they send
}

// Backoff names how waits between attempts grow.
type Backoff string

// The back-offs.
const (
	Fixed       Backoff = "fixed"
	Exponential Backoff = "exponential" // full jitter: a wait between 0 and base × 2^(n−1), capped
)

// Stall is what happens to the server process of held requests.
type Stall = history.Stall

// Retry is a client's retry policy. It retries lost and unsent attempts, 5xx, 429 and an in-flight 409.
type Retry struct {
	Attempts   int      `yaml:"attempts"` // in all, the first included
	Backoff    Backoff  `yaml:"backoff"`
	Base       Duration `yaml:"base"`
	Cap        Duration `yaml:"cap"`
	RetryAfter bool     `yaml:"retry_after"` // honour the server's Retry-After, up to Cap
}

// WithLoad returns the spec with another length and rate of its open-loop phases; 0 changes nothing.
func (s Spec) WithLoad(length time.Duration, rate float64) Spec {
	s.Phases = slices.Clone(s.Phases)
	for i := range s.Phases {
		p := &s.Phases[i]
		if p.Loop != Open {
			continue
		}
		if rate != 0 {
			*p = p.withHighestRate(rate)
		}
		if length != 0 {
			if p.Bound != 0 { // the time for stragglers stays what it was
				p.Bound = max(p.Bound, p.Bound-p.For+Duration(length))
			}
			p.For = Duration(length)
		}
	}
	return s
}

// leadIns is the number of lead-in phases with which the workload begins.
func (s Spec) leadIns() (n int) {
	for n < len(s.Phases) && s.Phases[n].LeadIn {
		n++
	}
	return n
}
