// Package evidence reads the rows that a run has left, with the queries of the service under test, and saves them for the invariants.
//
// A verdict depends on orders, audit rows, key records and the provider's ledger, never on status codes alone.
//
// Comments cite the sections of the contract in docs/reference/bundled-server.md.
package evidence

import "github.com/idemstorm/idemstorm/harness/facts/history"

// Schema is the version of the evidence file.
const Schema = 1

// Set is everything that was read before the first request and after the last key had settled. A nil slice means that there is no query for it, so it
// cannot be judged. An empty slice means that the query returned no rows.
type Set struct {
	Schema   int                `json:"schema"`
	Opening  []Account          `json:"opening"`            // before the run
	Closing  []Account          `json:"closing"`            // after it
	Orders   []Order            `json:"orders"`             // all order rows
	Audits   []Audit            `json:"audits"`             // business audit rows
	Replays  []Audit            `json:"replays"`            // replay audit rows
	Records  []Record           `json:"records"`            // idempotency records left
	Charges  []Charge           `json:"charges"`            // the provider's ledger
	Calls    []Call             `json:"calls,omitempty"`    // to other services, that one key may make only once
	Counters map[string]float64 `json:"counters,omitempty"` // `name{endpoint="…"}` summed over replicas; nil if not scraped or if a replica was restarted
	Secrets  []history.Row      `json:"secrets"`            // where a credential was found in stored answers or logs: table or file, id, field
	Scanned  int64              `json:"scanned"`            // log lines and stored bodies that were searched for credentials

	// Assumed is what the count of calls takes for granted about other services.
	Assumed []string `json:"assumed,omitempty"`

	// Sources are those of a target file that names several. Orders was made from the first.
	Sources []Source `json:"sources,omitempty"`

	// Always is what the target file's queries returned that must return no row.
	Always []AlwaysRows `json:"always,omitempty"`

	// Repeated is what single requests changed again when they were repeated, before the traffic.
	Repeated []Repeated `json:"repeated,omitempty"`
	// Refused is what requests changed although they were refused, before the traffic.
	Refused []Repeated `json:"refused,omitempty"`
	// Drift is what the run has changed otherwise than its requests do one after the other.
	Drift []Drift `json:"drift,omitempty"`
	// Deadlocks is how many PostgreSQL had to end. It is counted in runs without faults.
	Deadlocks int64 `json:"deadlocks,omitempty"`
	// LeftOpen are the last statements of transactions that the service has left open, with their locks, in a run without faults.
	LeftOpen []string `json:"left_open,omitempty"`
	// LockedOut are the attempts that failed while their process met the lock of a database file that it shares with others.
	LockedOut []history.Ref `json:"locked_out,omitempty"`
	// Keyless is a successful answer to a request without a key that changed nothing; "" for none.
	Keyless string `json:"keyless,omitempty"`

	// What the servers held before the first fault, and after the last had healed and every key had settled. nil if there was no fault, or no metrics.
	Before *Resources `json:"resources_before,omitempty"`
	After  *Resources `json:"resources_after,omitempty"`
}

// Account is the balance of one user. Amounts are in cents, quantities in units.
type Account struct {
	User      int64            `json:"user"`
	CashCents int64            `json:"cash_cents"`
	Positions map[string]int64 `json:"positions"` // quantity by symbol; symbols without a holding are absent
}

// Order is one order row.
type Order struct {
	ID          string `json:"id"`
	Execution   string `json:"execution"` // id of the committed execution; the legs of a roll share it
	Leg         int    `json:"leg"`
	User        int64  `json:"user"`
	Endpoint    string `json:"endpoint"`
	Key         string `json:"key,omitempty"`
	Operation   int64  `json:"operation,omitempty"` // 0 if the service does not store it
	Symbol      string `json:"symbol"`
	Side        string `json:"side"`
	Quantity    int64  `json:"quantity"`
	AmountCents int64  `json:"amount_cents"` // signed effect on cash
	Status      string `json:"status"`       // filled, open, cancelled
	At          string `json:"at"`           // database clock, RFC 3339

	SavedFor string `json:"saved_for,omitempty"` // name of the user in the row, if it is another one than the user who sent the key

	Columns map[string]string `json:"columns,omitempty"` // of a target's own query: all columns by name
	Values  map[string]string `json:"values,omitempty"`  // of a captured row: its own columns, which reports show
}

// Audit is one audit row.
type Audit struct {
	ID        string `json:"id"`
	Execution string `json:"execution,omitempty"`
	User      int64  `json:"user"`
	Endpoint  string `json:"endpoint"`
	Key       string `json:"key,omitempty"`
	Operation int64  `json:"operation,omitempty"`
	Action    string `json:"action"`
	Hash      string `json:"hash,omitempty"`
	Code      int    `json:"code,omitempty"`
	At        string `json:"at"`
}

// Record is one row of idempotency_keys. Times are the database's, in microseconds since 1970.
type Record struct {
	ID        string `json:"id"`
	Key       string `json:"key"`
	User      int64  `json:"user"` // 0 for a service call
	Endpoint  string `json:"endpoint"`
	Hash      string `json:"hash"`
	Status    string `json:"status"`
	Code      int    `json:"code,omitempty"`
	Body      string `json:"body,omitempty"` // JSON text; "" for NULL
	CreatedUS int64  `json:"created_us"`
	LockedUS  int64  `json:"locked_us"`
	ExpiresUS int64  `json:"expires_us"`
}

// Charge is one line of the provider's ledger.
type Charge struct {
	ID          string `json:"id"`
	Key         string `json:"key,omitempty"`
	User        int64  `json:"user"`
	AmountCents int64  `json:"amount_cents"`
	Operation   int64  `json:"operation,omitempty"`
}

// Queries are the SQL queries of a service under test. An empty one means that there is no such evidence. The columns have the JSON names of the types
// above. Users are NULL or 0 for service calls. Amounts must be in cents.
type Queries struct {
	Accounts  string `json:"accounts,omitempty" yaml:"accounts"`   // user, cash_cents
	Positions string `json:"positions,omitempty" yaml:"positions"` // user, symbol, quantity
	Orders    string `json:"orders,omitempty" yaml:"orders"`
	Audits    string `json:"audits,omitempty" yaml:"audits"`
	Replays   string `json:"replays,omitempty" yaml:"replays"`
	Records   string `json:"records,omitempty" yaml:"records"`
}

// Call is a call to another service that was carried out, and that one key may make only once. Calls that repeat the other service's own key are no calls of
// their own.
type Call struct {
	ID        string `json:"id"`                  // its number
	Kind      string `json:"kind"`                // such as "POST /transfers at BANK_URL"
	At        string `json:"at"`                  // clock of this machine, RFC 3339
	User      int64  `json:"user,omitempty"`      // 0 if the call does not show which request made it
	Endpoint  string `json:"endpoint,omitempty"`  // of that request
	Key       string `json:"key,omitempty"`       // of that request
	Operation int64  `json:"operation,omitempty"` // of a request without a key
	Repeats   int    `json:"repeats,omitempty"`   // later calls that the other service took for this one
}
