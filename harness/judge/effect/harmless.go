package effect

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// rule accounts for changes that are not compared with those of one execution. No other code may leave a change out.
type rule struct {
	account           result.Account
	ground, name, why string
}

func harmless(ground, name, why string) *rule {
	return &rule{result.AccountHarmless, ground, name, why}
}

func declared(field, why string) *rule {
	return &rule{result.AccountDeclared, groundDeclared, field, why}
}

// The harmless rules. Each follows from values. Each comment says what the rule accepts, and then which
// mistake it must not hide. The tests in compose_test.go plant those mistakes.
var (
	// Accepts a time that each attempt sets anew, such as updated_at or the end of a session.
	// Not: a date that each retry moves by a little.
	byClock = harmless(groundShown, "clock", "holds the time of the attempt, or that time plus a constant")
	// Accepts a value of the latest attempt, such as its trace id.
	// Not: a code that each retry replaces after the client was told it.
	byOverwrite = harmless(groundAssumed, "overwrite", "each attempt overwrites it with a value of its own, which no client is told")
	// Accepts a counter that hands out the ids of new rows, and a pointer to the latest row.
	// Not: a seat that each retry uses up, where the counter of seats also numbers the tickets.
	byRowID = harmless(groundShown, "row-id", "holds the id of a new row, and those rows are counted")
	// Accepts the counter of a rate limit.
	// Not: a daily sum that each retry adds to.
	byAttemptCounter = harmless(groundAssumed, "attempt-counter", "expires, and no attempt moves it by more than one step")
	// Accepts the counter of a rate limit, whatever its step.
	// Not: a quota that each retry uses up.
	byRateLimit = harmless(groundShown, "rate-limit", "expires, and at its limit the service tells the client to wait")
	// Accepts that a fault loses the address of the last visit.
	// Not: the state of an order, which each attempt sets too.
	byAttempt = harmless(groundShown, "attempt", "a duplicate that does no work writes it too")
	// Accepts locks and cached values.
	// Not: a reservation that each retry makes again, and that expires.
	byExpiry = harmless(groundAssumed, "expiry", "expires, and is a lock, a copy of another value, or gone")
	// Accepts what the idle service writes too, such as a heartbeat.
	// Not: an event that each retry adds to a table which a timer also writes.
	byTimer = harmless(groundShown, "timer", "the service writes the same values without a request")
	// Accepts a job that takes the rows of several operations a step further, in one transaction.
	// Not: a job that does the work of those operations again.
	byBatch = harmless(groundShown, "batch", "a job writes it for several operations at once, and no execution does")

	// Accepts a change that a later one takes back, as a saga does.
	// Not: a second pair of double entries, whose sum is zero too.
	byUndone = harmless(groundShown, "undone", "was taken back")
	// Accepts rows that come and go.
	// Not: a balance in a table from which the service also deletes rows.
	byTransient = harmless(groundShown, "transient", "the service deletes such rows again, as it does with jobs and locks")
	// Accepts the values in the row of a key and its answer.
	// Not: a doubled amount beside the stored answer, or a second row with the same key.
	byStoredAnswer = harmless(groundShown, "stored-answer", "holds the key and its answer, which the checks of replays judge")
	// Accepts a new row that records a failure.
	// Not: a part of the work that a failed operation leaves behind.
	byFailureNote = harmless(groundAssumed, "failure-note", "only failed or refused operations write it, into new rows")
	// Accepts a message that only wakes its receivers.
	// Not: a message that names the operation, or one that each retry sends.
	bySignal = harmless(groundAssumed, "signal", "is the same message for every operation, and no repetition sends it")
	// Accepts a rejected message that the broker keeps.
	// Not: a message whose work is missing because it was rejected. The operation then counts as refused.
	byDeadLetter = harmless(groundKnown, result.RuleDeadLetter, "the broker keeps these messages, and nobody takes them for done")
	// Accepts a log, a counter or a meter of all requests.
	// Not: a file of orders that each retry appends to, or an event of the work in a table that also logs.
	byNoWork = harmless(groundShown, "log", "also grows with requests that do nothing")
	// Accepts a message that the service sends to itself.
	// Not: a message that is queued twice and worked on twice. The changes of its consumer are compared.
	byOwnQueue = harmless(groundKnown, "own-queue", "the service consumes these messages itself, and their work is compared")
	// Accepts what a job library keeps for itself.
	// Not: a job that is queued twice and worked on twice, or a key of the service below the library's prefix.
	byJobLibrary = harmless(groundKnown, "job-library", "the library keeps these for itself, and the work of its jobs is compared")
	// Accepts the session of a client.
	// Not: a cart or a wallet that a cookie names, or a quantity in the session that each retry adds to.
	bySession = harmless(groundAssumed, "session", "is the session of a client: a cookie names it, it expires, and it is one document")
	// Accepts the entry that a process removes when it stops.
	// Not: work that the service saves only when it stops.
	byShutdown = harmless(groundAssumed, "shutdown", "the service removes or marks its own entries when it stops")
	// Accepts a look-up at another service.
	// Not: a message that each retry sends through a gateway that acts on GET.
	byRead = harmless(groundAssumed, "read", "is a GET that passes on nothing of the operation, and no repetition sends it a query")
)

// The declarations.
var (
	byNotCompared = declared("not_compared", "may change with each attempt")
	byProfile     = declared("profile", "is the audit row of a replay, which the contract demands")
	byEvidence    = declared("evidence", "a query of the target file says what its rows are")
	byCalls       = declared("calls", "the target file says how often it may happen")
	byPublishes   = declared("publishes", "the target file says that these messages may be lost or repeated")
	byURL         = declared("url", "others use the running service too")
)
