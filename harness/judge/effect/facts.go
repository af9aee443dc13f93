package effect

import "time"

// Kind says what the service was sent during a window.
type Kind string

// The kinds of windows. All but Tested are controls.
const (
	Idle       Kind = "idle"       // nothing
	Late       Kind = "late"       // nothing, but earlier requests may still be at work
	WarmUp     Kind = "warm-up"    // a control that was run again with more time
	Fresh      Kind = "fresh"      // one request under a new key
	Repetition Kind = "repetition" // a request that was answered before
	Refusal    Kind = "refusal"    // a request that the service refuses
	Keyless    Kind = "keyless"    // a request without a key
	Other      Kind = "other"      // one of other_requests, under a new key
	Varied     Kind = "varied"     // one request under a new key, with another number
	NoWork     Kind = "no-work"    // the request at a page that does not exist
	Invalid    Kind = "invalid"    // the request without its values, which the service refuses
	Prepared   Kind = "prepared"   // the setup of an operation, and then nothing
	Handover   Kind = "handover"   // one request under a new key, while its jobs are paused; a second one has the updates of those jobs
	Tick       Kind = "tick"       // one request at a server that was then killed, and nothing at the other processes since their start
	Stopping   Kind = "stopping"   // nothing, and the service was told to stop
	Serial     Kind = "serial"     // each operation of a run once, one after the other, on a new testbed
	Tested     Kind = "tested"     // the traffic of a run, a schedule, or a crash point with its retries
	AtFault    Kind = "at-fault"   // the part of a crash point before its first retry
)

// Operations counts the operations of a window by what is known of them.
type Operations struct {
	Done   int  `json:"done,omitempty"`   // must have been executed once
	Open   int  `json:"open,omitempty"`   // may have been executed
	Failed int  `json:"failed,omitempty"` // were not executed, but may have left new rows that say so
	Mixed  bool `json:"mixed,omitempty"`  // some go to other endpoints than the controls do

	// Only the changes show whether these were executed; see Model.Decide.
	Refused int `json:"refused,omitempty"`
	Taken   int `json:"taken,omitempty"` // were told that their key is completed or in progress

	Faultless bool `json:"faultless,omitempty"` // no fault has struck them
	Overtaken bool `json:"overtaken,omitempty"` // the jobs of the operation have run while one of its steps waited
	Declined  bool `json:"declined,omitempty"`  // of a schedule or a crash point: its operation has ended with a 4xx

	// Misled is the status of a crash point's last retry, if that got the answer of a repetition although work is missing.
	// The operation then counts as Done.
	Misled int `json:"misled,omitempty"`
}

// Window is what was committed during a span of time.
type Window struct {
	Kind      Kind      `json:"kind"`
	Key       string    `json:"key,omitempty"`       // of a single request
	Path      string    `json:"path,omitempty"`      // its path and query
	Request   string    `json:"request,omitempty"`   // its body
	Answer    string    `json:"answer,omitempty"`    // the body of its answer
	Status    int       `json:"status,omitempty"`    // of that answer; 0 in facts of earlier releases
	Successes []string  `json:"successes,omitempty"` // of a tested window: the bodies of such answers
	End       time.Time `json:"end"`
	Operations

	// Hashed are the values among the changes whose originals only a header of the answer has told.
	Hashed []string `json:"hashed,omitempty"`

	Changes []Change `json:"changes"`

	// Of a schedule or a crash point: the tables that the steps of the service read.
	Read []string `json:"read,omitempty"`

	// Of a run whose rows show no keys.
	Told Told `json:"told,omitzero"`

	// Of a crash point at which messages were published: the changes before the first retry.
	AtFault []Change `json:"at_fault,omitempty"`

	// Of work whose leases the test has ended. The changes have the times as the job wrote them.
	Ended []Lease `json:"ended,omitempty"`

	// Of a serial control: what the open and failed operations changed afterwards, and the fresh controls of its testbed.
	Optional []Change `json:"optional,omitempty"`
	Controls []Window `json:"controls,omitempty"`
}

// Facts are everything that the comparison of effects follows from.
type Facts struct {
	Declared Declared  `json:"declared"`
	Started  time.Time `json:"started"` // of the testbed
	Controls []Window  `json:"controls"`
	Traffic  *Window   `json:"traffic,omitempty"`

	// Routes are those that the traffic goes to.
	Routes []Route `json:"routes,omitempty"`

	// Spilled says that the traffic was too large for memory. Its earlier changes are in a file of their own, and its
	// operations were not counted.
	Spilled bool `json:"spilled,omitempty"`

	// Reference are the controls of the check, if a later stage of its test has sent its own; see groundSet.groundOf.
	Reference []Window `json:"reference,omitempty"`

	// Ticks show what timers do that fire too seldom for an idle control.
	Ticks []Window `json:"ticks,omitempty"`

	// Deliveries stand in place of the fresh controls, if the requests are different deliveries of one operation.
	Deliveries []Deliveries `json:"deliveries,omitempty"`

	// Addresses say what is known of the tables of the store Unnamed, such as "probably from WAREHOUSE_URL".
	Addresses map[string]string `json:"addresses,omitempty"`

	// Doubled are the ids of the executions of a single request, if it had several and another one had one.
	Doubled []string `json:"doubled,omitempty"`

	NoCapture   string      `json:"no_capture,omitempty"`  // why the stores are out of reach by design
	NoTraffic   string      `json:"no_traffic,omitempty"`  // why the traffic is
	NoSerial    string      `json:"no_serial,omitempty"`   // why serial controls are
	NotChecked  []string    `json:"not_checked,omitempty"` // what else is
	Missing     []string    `json:"missing,omitempty"`     // what should have been captured, and could not
	Unconfirmed []Place     `json:"unconfirmed,omitempty"` // differed once, and not when that was tried again
	Open        []OpenPlace `json:"open,omitempty"`
}

// OpenPlace is a place that could not be compared, until the target file says that it need not be.
type OpenPlace struct {
	Place
	Why        string `json:"why"`         // in whole sentences
	HarmlessIf string `json:"harmless_if"` // when not_compared may name it
}

// singleRequests lists the windows of single executions, and those of their repetitions.
func (f Facts) singleRequests() (executions, repetitions []*Window) {
	for i := range f.Controls {
		switch w := &f.Controls[i]; w.Kind {
		case Fresh:
			executions = append(executions, w)
		case Repetition:
			repetitions = append(repetitions, w)
		}
	}
	for i := range f.Deliveries {
		executions, repetitions = append(executions, &f.Deliveries[i].First), append(repetitions, &f.Deliveries[i].Again)
	}
	return executions, repetitions
}
