package idempotency

import (
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// Parts are the replaceable parts of a Middleware. Start from Reference and replace those that should differ: New returns an error for a nil
// part.
type Parts struct {
	Gate      Gate
	Body      BodyReader
	Matcher   Matcher
	Scoper    Scoper
	Claimer   Claimer
	Executor  Executor
	Completer Completer
	Outage    OutagePolicy
	Replayer  Replayer
	Auditor   Auditor
	Forwarder Forwarder
	Sweeper   Sweeper
	Eraser    Eraser
	Clock     Clock
}

// Reference returns the parts that follow the contract. Actions run on the pool business, and claims and reads on the pool store. Use two pools, so
// that one can fail without the other (contract section 6.7). A claim older than staleAfter is stale; 0 means DefaultStaleAfter.
func Reference(business, store *pgxpool.Pool, staleAfter time.Duration) Parts {
	if staleAfter <= 0 {
		staleAfter = DefaultStaleAfter
	}
	return Parts{
		Gate:      OpenGate{},
		Body:      WholeBody{},
		Matcher:   ContractMatcher{},
		Scoper:    UserEndpointScoper{},
		Claimer:   &InsertClaimer{Store: store, StaleAfter: staleAfter},
		Executor:  &TxExecutor{Pool: business},
		Completer: &RowCompleter{Store: store},
		Outage:    TierPolicy{},
		Replayer:  StoredReplayer{},
		Auditor:   AuditLog{},
		Forwarder: HeaderForwarder{},
		Sweeper:   ExpirySweeper{StaleAfter: staleAfter},
		Eraser:    RecordEraser{},
		Clock:     SystemClock{},
	}
}
