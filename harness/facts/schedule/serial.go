package schedule

// Damage says what a violation costs. Greater is worse.
type Damage int

// The kinds of damage.
const (
	WrongAnswers Damage = iota + 1 // the rows are right
	WrongRows                      // or what a client was told has no effect
	WrongAmounts                   // rows whose numbers do not add up: money, stock
)

// String names the damage in reports.
func (d Damage) String() string {
	return map[Damage]string{WrongAnswers: "wrong answers", WrongRows: "wrong or lost rows", WrongAmounts: "wrong amounts"}[d]
}

// Comparison is how a schedule ended, beside the ends of all serial orders.
type Comparison struct {
	As     string           `json:"as,omitempty"`     // the serial order that ended in the same way; "" if none did
	Damage Damage           `json:"damage,omitempty"` // if none did
	Amount float64          `json:"amount,omitempty"` // by which the sum of a column is wrong, against the nearest order
	Orders []string         `json:"orders,omitempty"` // one for each column
	Lines  []ComparisonLine `json:"lines,omitempty"`
}

// ComparisonLine is an answer, a value of a row, or the number of new rows.
type ComparisonLine struct {
	What    string   `json:"what"`
	Here    string   `json:"here"`              // after the schedule
	Then    []string `json:"then"`              // after each order
	Differs bool     `json:"differs,omitempty"` // this makes the schedule differ from every order
	Changed bool     `json:"changed,omitempty"` // it is a value of a row that was there before
	Added   bool     `json:"added,omitempty"`   // it is the number of new rows of a kind
}
