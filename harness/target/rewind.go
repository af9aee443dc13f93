package target

import (
	"errors"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// Renewal is for the harness itself. It says how the next operation is made.
func (t Target) Renewal() *renewal.Choice { return t.renewal }

// RenewedBy is for the harness itself. It returns a copy whose operations are made in another way.
func (t Target) RenewedBy(w renewal.Way) Target {
	t.renewal = renewal.Assume(w)
	return t
}

// MayRewind reports whether a test may put the data back between operations.
func (t Target) MayRewind() bool { return t.whyNoRewind() == "" }

// whyNoRewind names what no checkpoint can put back; "" if there is nothing.
func (t Target) whyNoRewind() string {
	switch e := t.Evidence; {
	case t.Running() || t.HasRunningStore():
		return "the service or a store runs already, and its data are not the test's own"
	case e.By == ByOperation || e.Accounts != "" || e.Metrics != "":
		return "the evidence is of all requests together"
	}
	return ""
}

// ManyOperations is nil if the file can make any number of different operations, as load needs them.
func (t Target) ManyOperations() error {
	if t.Consumes() {
		return t.manyMessages()
	}
	return t.manyRequests()
}

func (t Target) validateRewind() error {
	findsByKey := len(t.Evidence.Sources()) > 0
	switch {
	case t.Rewind != "" && t.Rewind != renewal.Stores && t.Rewind != renewal.Processes:
		return fmt.Errorf("rewind: %q is unknown; write stores or processes, or leave it out", t.Rewind)
	case t.Rewind != "" && t.whyNoRewind() != "":
		return fmt.Errorf("rewind: %s; leave it out", t.whyNoRewind())
	case t.Key.Value != "" && t.Key.In == KeyInNone:
		return errors.New("key.value: in: none sends no key; leave the value out")
	case strings.ContainsAny(t.Key.Value, "\r\n\x00"):
		return errors.New("key.value: the value has more than one line; write it on one")
	case !t.MayRewind() || findsByKey:
		return t.ManyOperations()
	}
	return nil
}

// statedWay is what the file alone says about the next operation.
func (t Target) statedWay() renewal.Way {
	identical := t.ManyOperations() != nil
	rewinds := identical || t.Rewind != ""
	return renewal.Way{Rewinds: rewinds, NoLoad: rewinds, Identical: identical, Restarts: t.Rewind == renewal.Processes}
}

// asGiven puts the user's own key in the place of a new one, if all operations are identical.
func (t Target) asGiven(key string, v Values) (string, Values) {
	if key == "" || t.Key.Value == "" || !t.renewal.Way().Identical {
		return key, v
	}
	if v.Seed == "" {
		v.Seed = v.Key
	}
	v.Key = t.Key.Value
	return t.Key.Value, v
}
