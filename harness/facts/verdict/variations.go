package verdict

import "github.com/idemstorm/idemstorm/harness/facts/result"

// Variations is the result of requests that Idemstorm has varied itself.
type Variations struct {
	Tried      []Variation       `json:"tried"`
	Counted    int               `json:"counted"`               // how many of them show how the service treats keys
	Open       []string          `json:"open,omitempty"`        // what could not be decided
	NotChecked []string          `json:"not_checked,omitempty"` // what is out of reach by design
	Questions  []result.Question `json:"questions,omitempty"`   // the first lines of Open, typed
	Ledger     result.Ledger     `json:"ledger,omitempty"`      // how each captured change was judged
}

// Variation is a request that differs in one place from an earlier one, and what the service did with it.
type Variation struct {
	Differs string `json:"differs"` // such as "the member cents"
	Result  string `json:"result"`

	// Of a variation that breaks a rule.
	Invariant string     `json:"invariant,omitempty"`
	Violation *Violation `json:"violation,omitempty"`
	Cause     string     `json:"cause,omitempty"` // what the controls show, and what to change
}
