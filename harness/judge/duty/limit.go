package duty

import "cmp"

// An execution that takes the last of a stock is refused when it comes again, whether or not the service knows it for a
// duplicate. That the stock can be larger is our guess, so nothing here fails a route.

// Stock is a number, a length or a count of rows, of which an execution may leave too little for a second one.
type Stock struct {
	Place    string `json:"place"`               // "" if it is worth a trial, but no assumption
	Counted  bool   `json:"counted,omitempty"`   // a fact shows that it is no flag, or that a key should stop the duplicate
	Unproven bool   `json:"rises,omitempty"`     // it does not reach zero, so only a trial shows whether it has a limit
	SendsOne bool   `json:"sends_one,omitempty"` // see SendsOne
}

// Room is what the trial with room for a second execution has shown.
type Room struct {
	Raised  Raised `json:"raised,omitempty"`
	Doubled string `json:"doubled,omitempty"` // the place in which duplicates have done the work twice
	Counted bool   `json:"counted,omitempty"` // it has needed room in something that is no flag
	Unclear string `json:"unclear,omitempty"` // the places at which it could not rule out a limit
}

// Raised is how duplicates have ended with a larger stock; "" if they were not tried.
type Raised string

// The ends of that trial.
const (
	Held       Raised = "held"       // they did the work once
	Repeated   Raised = "repeated"   // a retry did it again
	Raced      Raised = "raced"      // two at once both did it
	Refused    Raised = "refused"    // the store or the service takes no larger value
	Unfinished Raised = "unfinished" // the search has not ended
)

func (r Raised) isDoubled() bool { return r == Repeated || r == Raced }

// meetsLimit reports whether the duty Limit applies.
func (e Execution) meetsLimit() bool {
	if e.Stock.Unproven {
		return e.Shown.Raised.isDoubled() || e.Shown.Raised == Unfinished
	}
	return e.Stock.Place != "" && e.Shown.Raised != Refused
}

func (e Execution) limited() string { return cmp.Or(e.Shown.Doubled, e.Stock.Place) }

// weighLimit gives that duty the result of its trial.
func (e Execution) weighLimit(d *Duty) {
	counted := e.Stock.Counted || e.Shown.Counted || e.Stock.SendsOne && e.Shown.Raised == ""
	owed := counted || e.Shown.Raised == Raced || e.Shown.Raised == Unfinished // then no flag stops the retry
	switch raised := e.Shown.Raised; {
	case raised == Held, raised.isDoubled() && !owed:
		d.Status, d.Why = Done, ""
	case raised.isDoubled():
		d.Why, d.doubled = e.doubling(), true
	case !owed:
		d.Status, d.Why = OutOfReach, whyNotRaised
	default:
		d.Why = whyNotRaised
	}
}

const whyNotRaised = "the test could not do that with a larger number; begin with enough for two executions"

func (e Execution) doubling() string {
	who := "a retry did the work again"
	if e.Shown.Raised == Raced {
		who = "two duplicates at once both did the work"
	}
	return who + " when the test made room in " + e.limited()
}

// assumedOfLimit says so if a pass rests on the limit.
func (e Execution) assumedOfLimit() []string {
	never := e.limited() + " never has room for a second execution: "
	unclear := e.Shown.Unclear
	if e.Stock.Unproven && e.Shown.Raised != Held {
		unclear = cmp.Or(unclear, e.Stock.Place)
	}
	switch {
	case e.Shown.Raised.isDoubled():
		return []string{never + e.doubling()}
	case e.Shown.Raised == Refused && !e.Stock.Unproven:
		return []string{never + "a larger value was refused"}
	case unclear != "" && !e.Repeats:
		return []string{"your check for duplicates stopped them, and not a limit of " + unclear + ". If it has one, begin with enough for two executions"}
	}
	return nil
}
