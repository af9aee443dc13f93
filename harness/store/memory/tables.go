package memory

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"sync"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Verb says what a Command does.
type Verb string

// The verbs.
const (
	Get    Verb = "GET"    // finds the row
	First  Verb = "FIRST"  // finds the row of the table with the lowest id
	All    Verb = "ALL"    // finds an object with all rows of the table by their ids
	Insert Verb = "INSERT" // adds the row; if it exists, finds it and refuses the transaction
	Put    Verb = "PUT"    // adds or replaces the row
	Delete Verb = "DELETE" // removes the row; if there is none, refuses the transaction
)

func (v Verb) writes() bool { return v != Get && v != First && v != All }

// Command concerns one row.
type Command struct {
	Verb  Verb
	Table string
	ID    string
	Row   json.RawMessage `json:",omitempty"` // an object
	Was   json.RawMessage `json:",omitempty"` // if set, any other row refuses the transaction
}

// Transaction is one step. All its commands see the rows from before it, and all of them take effect or none.
type Transaction []Command

// Reply answers a Transaction.
type Reply struct {
	Found   json.RawMessage `json:",omitempty"`
	Refused bool
	Written int // rows
}

type address struct{ table, id string }

// tables hold the rows. The zero value is ready.
type tables struct {
	asKeys  bool // see store.Driver.Keys
	mu      sync.Mutex
	rows    map[address]json.RawMessage
	commits int
	changes []effect.Change
}

func (t *tables) commit(tx Transaction) (reply Reply) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var changes []effect.Change
	for _, c := range tx {
		if c.Verb == First {
			c.ID = t.lowestID(c.Table)
		}
		old, exists := t.rows[address{c.Table, c.ID}]
		switch {
		case c.Verb == Insert && exists, c.Verb == Delete && !exists, c.Was != nil && !slices.Equal(c.Was, old):
			return Reply{Found: old, Refused: true}
		case c.Verb == All:
			reply.Found = t.rowsOf(c.Table)
		case c.Verb.writes():
			changes = append(changes, effect.Change{
				Store: effect.Store(steps), Tx: strconv.Itoa(t.commits), Table: c.Table, Row: c.ID, Old: old, New: c.Row,
			})
		default:
			reply.Found = old
		}
	}
	if t.rows == nil {
		t.rows = map[address]json.RawMessage{}
	}
	for _, c := range changes {
		if t.rows[address{c.Table, c.Row}] = c.New; c.New == nil {
			delete(t.rows, address{c.Table, c.Row})
		}
	}
	t.commits, t.changes, reply.Written = t.commits+1, append(t.changes, changes...), len(changes)
	return reply
}

func (t *tables) rowsOf(table string) json.RawMessage {
	rows := map[string]json.RawMessage{}
	for at, row := range t.rows {
		if at.table == table {
			rows[at.id] = row
		}
	}
	all, _ := json.Marshal(rows) // each row has arrived as JSON
	return all
}

func (t *tables) lowestID(table string) string {
	var ids []string
	for at := range t.rows {
		if at.table == table {
			ids = append(ids, at.id)
		}
	}
	if len(ids) == 0 {
		return ""
	}
	return slices.Min(ids)
}

// Changes implements store.Logger.
func (t *tables) Changes(context.Context) ([]effect.Change, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	changes := t.changes
	t.changes = nil
	return changes, nil
}
