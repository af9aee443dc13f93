package duty

// An execution that takes the last of a stock is refused when it comes again, whether or not the service knows it for a
// duplicate. That the stock can be larger is our guess, so nothing here fails a route.

// Stock is a number of which an execution leaves too little for a second one.
type Stock struct {
	Place   string `json:"place"`
	Counted bool   `json:"counted,omitempty"` // a fact shows that it is no flag, or that a key should stop the duplicate
	Rises   bool   `json:"rises,omitempty"`   // so only a trial shows that another number is its capacity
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
	return e.Stock.Place != "" && e.Shown.Raised != Refused && (!e.Stock.Rises || e.Shown.Raised != Held && e.Shown.Raised != "")
}

// weighLimit gives that duty the result of its trial.
func (e Execution) weighLimit(d *Duty) {
	owed := e.OwesAll && (e.Stock.Counted || e.Shown.Raised == Raced || e.Shown.Raised == Unfinished) // then no flag stops the retry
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
	return who + " when the test made room in " + e.Stock.Place
}

// assumedOfLimit says so if a pass rests on the limit.
func (e Execution) assumedOfLimit() []string {
	never := e.Stock.Place + " never has room for a second execution: "
	switch {
	case e.Shown.Raised.isDoubled():
		return []string{never + e.doubling()}
	case e.Shown.Raised == Refused && !e.Stock.Rises:
		return []string{never + "a larger value was refused"}
	}
	return nil
}
