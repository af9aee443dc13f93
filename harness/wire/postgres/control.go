package pgwire

import (
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Controller decides what happens to each step. Many connections call its methods at
// once, and each connection calls them in order: Decide, Ended, Decide, …
type Controller interface {
	// Decide is called before a step is forwarded, and holds the step until it
	// returns. ctx ends when the client or the connection is gone, and with the cause
	// wire.ErrCanceled when the client asks to cancel the step. The action is carried out
	// even then, since a real database would have received the statement.
	Decide(ctx context.Context, step *Step) wire.Action
	// Ended is called once for every step that was decided, before the client can
	// see the end of its answer. Until it returns, the client does not get that end,
	// and nothing else happens on the connection.
	Ended(step *Step, outcome Outcome)
}

// Outcome is the result of a step.
type Outcome struct {
	End      wire.End
	Tags     []string // the command tags, such as "INSERT 0 1", in order
	Rows     int64    // the sum of the rows that the tags count
	Code     string   // SQLSTATE of the first error; empty if there was none
	Message  string   // of that error
	TxStatus byte     // after the step; 0 when no ReadyForQuery belongs to it

	// With Options.Params: the first row of the answer, and the parameters of a step of one statement. Of binary values,
	// only booleans, numbers and texts are known. They may hold secrets.
	Row   []wire.Value
	Bound []string
}

// ChangedRows tells from its command tag whether a statement changed rows. The tag of a SELECT does not show what a WITH before it wrote.
func ChangedRows(tag string) bool {
	verb, _, _ := strings.Cut(tag, " ")
	return slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "MERGE", "COPY"}, verb) && !strings.HasSuffix(tag, " 0")
}
