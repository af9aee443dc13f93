package pgwire

import (
	"fmt"
	"maps"
	"regexp"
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

	rollback      = slices.Concat(named("ROLLBACK"), syncBytes)
	beginAndAbort = slices.Concat(named("BEGIN"), abort)
)

// named executes a statement without touching the client's unnamed statement and portal.
func named(sql string) []byte {
	name := "idemstorm_" + strings.ToLower(strings.Fields(sql)[0])
	return slices.Concat(
		encode(&pgproto3.Parse{Name: name, Query: sql}),
		encode(&pgproto3.Bind{DestinationPortal: name, PreparedStatement: name}),
		encode(&pgproto3.Execute{Portal: name}),
		encode(&pgproto3.Close{ObjectType: 'S', Name: name}))
}

// set is named for a SET that may be followed by another in its transaction.
func set(what string) []byte {
	return append(named("SET "+what), encode(&pgproto3.Close{ObjectType: 'P', Name: "idemstorm_set"})...)
}

var (
	commitFirst = regexp.MustCompile(`(?i)^[\s;]*(commit|end)(\s+(work|transaction|and|no|chain))*\s*(;|$)`)
	beginFirst  = regexp.MustCompile(`(?i)^[\s;]*(begin|start)\b[^;]*;[\s;]*[^\s;]`)
)

// failing returns the messages that leave the database as its own error at the step would; nil if it needs none.
// A COMMIT that fails ends its transaction. Any other statement leaves a failed one open, also if its BEGIN came with it.
func failing(step *Step, open bool) []byte {
	sql := comment.ReplaceAllString(step.SQL(), " ")
	switch {
	case open && commitFirst.MatchString(sql):
		return rollback
	case open:
		return abort
	case beginFirst.MatchString(sql):
		return beginAndAbort
	}
	return nil
}

// encode cannot fail: the messages of this package are far below any size limit.
func encode(m pgproto3.Message) []byte {
	out, err := m.Encode(nil)
	if err != nil {
		panic(fmt.Sprintf("encode %T: %v", m, err))
	}
	return out
}
