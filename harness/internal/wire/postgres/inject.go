package pgwire

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// fatal is the severity of errors that end the session.
const fatal = "FATAL"

// errorTexts are the errors that are worded as PostgreSQL words them.
var errorTexts = map[string]struct{ severity, message string }{
	"08006": {fatal, "connection failure"},
	"25006": {"ERROR", "cannot execute the statement in a read-only transaction"},
	"40001": {"ERROR", "could not serialize access due to concurrent update"},
	"40P01": {"ERROR", "deadlock detected"},
	"53300": {"ERROR", "sorry, too many clients already"},
	"57014": {"ERROR", "canceling statement due to user request"},
	"57P01": {fatal, "terminating connection due to administrator command"},
}

// Injectable lists the codes that Fail words as PostgreSQL does. Any other code is
// answered as an ERROR that says only that it was injected.
func Injectable() []string { return slices.Sorted(maps.Keys(errorTexts)) }

// errorResponse is the database's message for a code. Without a code it is an internal error.
func errorResponse(code string) *pgproto3.ErrorResponse {
	if code == "" {
		code = "XX000"
	}
	text, known := errorTexts[code]
	if !known {
		text.severity, text.message = "ERROR", "injected error "+code
	}
	return &pgproto3.ErrorResponse{
		Severity: text.severity, SeverityUnlocalized: text.severity, Code: code, Message: text.message,
		Detail: "Injected by the proxy.",
	}
}

var (
	syncBytes  = encode(&pgproto3.Sync{})
	flushBytes = encode(&pgproto3.Flush{})
	// readyBytes is a ReadyForQuery outside any transaction.
	readyBytes = encode(&pgproto3.ReadyForQuery{TxStatus: 'I'})

	// abort makes an open transaction fail in the database. It is a Parse of the
	// extended protocol, since a simple Query would drop the client's unnamed statement.
	abort = append(
		encode(&pgproto3.Parse{Name: "idemstorm_abort", Query: "transaction aborted by an injected error"}),
		syncBytes...)

	// rollback ends an open transaction. Its statement and portal have names for the same reason.
	rollback = slices.Concat(
		encode(&pgproto3.Parse{Name: "idemstorm_rollback", Query: "ROLLBACK"}),
		encode(&pgproto3.Bind{DestinationPortal: "idemstorm_rollback", PreparedStatement: "idemstorm_rollback"}),
		encode(&pgproto3.Execute{Portal: "idemstorm_rollback"}),
		encode(&pgproto3.Close{ObjectType: 'S', Name: "idemstorm_rollback"}),
		syncBytes)
)

// isCommit reports whether a step is a COMMIT and nothing else.
func isCommit(step *Step) bool {
	words := strings.Fields(strings.ToLower(strings.TrimRight(strings.TrimSpace(step.SQL()), ";")))
	return len(words) > 0 && (words[0] == "commit" || words[0] == "end") && !slices.ContainsFunc(words, func(word string) bool {
		return word == "prepared" || strings.Contains(word, ";")
	})
}

// encode cannot fail: the messages of this package are far below any size limit.
func encode(m pgproto3.Message) []byte {
	out, err := m.Encode(nil)
	if err != nil {
		panic(fmt.Sprintf("encode %T: %v", m, err))
	}
	return out
}
