package fault

import "github.com/idemstorm/idemstorm/harness/wire"

// commitAckLost makes commits ambiguous: the database has committed, but the server gets no answer.
var commitAckLost = Kind{
	Name:     "commit-ack-lost",
	Story:    "the database gets the commit of some transactions, but the connection is cut before its answer",
	Sees:     "503 or 500 for a request that was executed; a retry gets 409 (in progress) or the first answer",
	Holds:    "an order that was committed is not marked as failed, and is not placed again",
	On:       anyPath,
	Wire:     true,
	Injector: onStatements(`^\s*(commit|end)\b`, func(Spec) wire.Action { return wire.Action{Verb: wire.CutAfter} }),
	Check:    checkStatement,
}
