// Package renewal says how a test gets its next operation: under a new key, or by going back to a checkpoint. Package
// renew chooses the way by experiment.
package renewal

import (
	"sync"
	"sync/atomic"
	"time"
)

// The values of rewind in a target file.
const (
	Stores    = "stores"
	Processes = "processes"
)

// Way is how the next operation is made. With the zero value it gets a new key, and the data stay as they are.
type Way struct {
	Rewinds   bool // each operation begins at the checkpoint
	Identical bool // all operations send the request as the user gave it, with its key
	Restarts  bool // each one gets new server processes
	NoLoad    bool // many operations in a row would not all do their work

	Why     string        // it rewinds, as a clause for people
	Lingers time.Duration // how long the service may still write after an answer
	Unseen  []string      // tables that the first request has changed, and no later one
	UsedUp  *Refusal      // after the first operation has taken the last of a number; nil for none
}

// Choice holds the way of a service. All copies of a target share it. A nil Choice has the zero Way.
type Choice struct {
	way      atomic.Pointer[Way]
	choosing sync.Mutex // guards chosen
	chosen   bool
	assumed  Way
}

// Assume returns a choice that has a way until an experiment finds a better one.
func Assume(w Way) *Choice {
	c := &Choice{assumed: w}
	c.way.Store(&w)
	return c
}

// Way is the present one.
func (c *Choice) Way() Way {
	if c == nil {
		return Way{}
	}
	return *c.way.Load()
}

// Choose runs an experiment, unless one has succeeded.
func (c *Choice) Choose(experiment func() (Way, error)) error {
	c.choosing.Lock()
	defer c.choosing.Unlock()
	if c.chosen {
		return nil
	}
	w, err := experiment()
	if c.chosen = err == nil; c.chosen {
		c.way.Store(&w)
	}
	return err
}

// Forget takes the result of an experiment back.
func (c *Choice) Forget() {
	c.choosing.Lock()
	defer c.choosing.Unlock()
	c.chosen = false
	c.way.Store(&c.assumed)
}
