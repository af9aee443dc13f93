package evidence

import (
	"strconv"
	"strings"
)

// Source is one place where the executions of a target are counted.
type Source struct {
	Name       string      `json:"name"`       // as the target file names it: executions, http, file, command, provider
	Executions []Execution `json:"executions"` // of the run's keys
}

// Execution is one execution that a source shows.
type Execution struct {
	ID      string            `json:"id"`              // of the row, object or line
	Name    string            `json:"name"`            // the key or token that it was found by
	Owner   string            `json:"owner,omitempty"` // the user and key that it belongs to; see Owner
	Columns map[string]string `json:"columns,omitempty"`
	Values  map[string]string `json:"values,omitempty"` // of a captured row: its own columns, which reports show
}

// Order converts the execution to an order row, from the columns that it has.
func (e Execution) Order() (Order, error) {
	o, err := orderTable.fromColumns(e.Columns, "amount_cents")
	o.ID, o.Columns, o.Values = e.ID, e.Columns, e.Values
	return o, err
}

// Audit converts the execution to an audit row, from the columns that it has.
func (e Execution) Audit() Audit {
	a, _ := auditTable.fromColumns(e.Columns) // no error without a strict column
	a.ID = e.ID
	return a
}

// Record converts the execution to a key record, from the columns that it has.
func (e Execution) Record() (Record, error) {
	r, err := recordTable.fromColumns(e.Columns, "created_us", "locked_us", "expires_us")
	r.ID = e.ID
	return r, err
}

// Owner is the name of a user's key in Execution.Owner.
func Owner(key string, user int64) string { return strconv.FormatInt(user, 10) + " " + key }

// FieldNames says which members of a source's JSON hold the names and ids.
type FieldNames struct {
	List string // path of the array, such as a.b; "" if the whole answer is the array
	Name string // path of the key or token in an object, such as a.b
	ID   string // path of the id in an object; "" numbers the executions
}

// FromLedger converts the provider's charges to executions.
func FromLedger(charges []Charge) []Execution {
	out := []Execution{}
	for _, c := range charges {
		out = append(out, Execution{ID: c.ID, Name: strings.Trim(c.Key, `"`), Columns: map[string]string{
			"key": c.Key, "amount_cents": strconv.FormatInt(c.AmountCents, 10),
		}})
	}
	return out
}
