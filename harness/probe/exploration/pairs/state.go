package pairs

import (
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Pairs races requests that run together.
type Pairs struct {
	*search.Searcher
	rivals      *Competition  // nil outside the stage compete
	combination *requestGroup // the requests that run together now
	warmedPairs bool          // some requests have opened the connections
}

// New returns pairs that Open must prepare. rivals is nil for the endpoints that the options of the rig name.
func New(s *search.Searcher, rivals *Competition) *Pairs { return &Pairs{Searcher: s, rivals: rivals} }

const (
	serialRuns  = 2 // of each order; what differs between them is generated
	idsEach     = 8 // a schedule takes at most this many ids from one source
	secondLooks = 2 // before a schedule is accused, all orders run again: what is generated may change slowly, such as a date
)

// requestGroup is a set of requests that run together. Each schedule begins with the same rows, and is judged by how the requests end one after the other.
type requestGroup struct {
	x         *Pairs
	endpoints []*target.Endpoint // one for each request
	of        []target.Target    // has the key and the signature of each
	names     []string
	seeds     []string          // what {{unique}}, {{number}} and {{choice}} follow from, for each request
	saved     map[string]string // by setup requests
	keys      []string          // of the current schedule, for each request
	changed   bool              // a schedule has begun, and the rows were not put back yet
	charges   map[string]bool   // ids of the provider's charges so far
	created   map[string]int    // by a key in a store of keys, how many warm-ups have created it
	undone    []store.RowChange // at the last end
	captured  []effect.Change   // the same, for the other stores
	orders    serial.Orders
	mostSent  map[string]int // of each call and message, in a serial order
	events    bool           // the requests are webhooks, which come in any order
	warm      bool           // the warm-ups are over
	leftWork  *atomic.Bool   // the main request has succeeded since the jobs last ran

	trial  compete.Trial   // that is being played; zero outside the stage compete
	edited compete.Changes // by the edits of a race. Its findings begin from these rows

	askedWait time.Duration // by the last answer of a trial

	raced       bool     // the serial orders belong to an earlier race
	racedInJobs []string // the totals that races of jobs have compared
	limitKnown  bool     // an earlier race has reached a limit, or has said that it found none
	chance
	late lateWork
}
