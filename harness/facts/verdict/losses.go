package verdict

import "github.com/idemstorm/idemstorm/harness/facts/history"

// Losses are the acknowledged orders that a run lost because its scenario weakens durability. They are no violation, but always reported.
type Losses struct {
	Stated string `json:"stated"` // what the scenario allows to be lost, in words
	Fault  int    `json:"fault"`  // history.Fault.ID of the one fault that may lose it
	Orders []Lost `json:"orders"` // every acknowledged order that is gone, in the order of acknowledgement
}

// Lost is one acknowledged order that is gone.
type Lost struct {
	Key      string      `json:"key,omitempty"`
	User     int64       `json:"user"`
	Endpoint string      `json:"endpoint"`
	Order    string      `json:"order"`           // what the answer called it
	Attempt  history.Ref `json:"attempt"`         // the first that got this answer
	AckedNS  int64       `json:"acked_ns"`        // when its answer was read, since the run's zero
	BeforeNS int64       `json:"before_ns"`       // how long that was before the strike; 0 if the answer was read later
	Again    bool        `json:"again,omitempty"` // the key was executed again afterwards, once
}
