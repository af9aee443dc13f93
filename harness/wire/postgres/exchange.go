package pgwire

import (
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgproto3"
)

// exchange is one step and its answer so far. From forwarding until done is closed it
// belongs to the goroutine that reads the database, except for its atomic fields.
type exchange struct {
	step       *Step // nil for the startup, and for what the controller need not know
	controller Controller
	ops        []op
	next       int // the first of ops that is not answered yet
	rows       int // so far, if values are read

	// ready says that ReadyForQuery ends the answer; otherwise the last op does.
	ready atomic.Bool
	// copyIn says that the database waits for COPY data.
	copyIn   atomic.Bool
	extended bool
	// owesSync says that the database asked for COPY data in the extended protocol. It then ignores the Sync before the data, and
	// only the client's next Sync brings ReadyForQuery.
	owesSync atomic.Bool

	withhold    bool   // no part of the answer goes to the client
	unread      bool   // cut in flight: the answer does not matter
	replacement []byte // goes to the client in place of the withheld answer, before ReadyForQuery
	dropReady   bool   // ReadyForQuery is withheld as well
	outcome     Outcome
	complete    bool          // the answer is complete
	done        chan struct{} // closed when the client has been sent the answer
	reported    atomic.Bool
}

func newExchange(step *Step, controller Controller) *exchange {
	return &exchange{step: step, controller: controller, done: make(chan struct{})}
}

// report gives the outcome to the controller, once.
func (e *exchange) report() {
	if e.step != nil && e.controller != nil && e.reported.CompareAndSwap(false, true) {
		e.controller.Ended(e.step, e.outcome)
	}
}

// read takes one message of the database and returns true when it completes the
// answer. body is nil for a message that is too large to be kept.
func (e *exchange) read(kind byte, body []byte) bool {
	if e.complete {
		return false
	}
	switch kind {
	case '1', '2', '3', 'T', 'n', 'I', 's':
		e.answered(kind)
	case 'C':
		e.copyIn.Store(false)
		tag := strings.TrimRight(string(body), "\x00")
		e.outcome.Tags = append(e.outcome.Tags, tag)
		if space := strings.LastIndexByte(tag, ' '); space >= 0 {
			if rows, err := strconv.ParseInt(tag[space+1:], 10, 64); err == nil {
				e.outcome.Rows += rows
			}
		}
		e.answered(kind)
	case 'G':
		e.copyIn.Store(true)
		e.owesSync.Store(e.extended)
		e.complete = e.withhold // a client that never sees it sends no data
		return e.complete
	case 'E':
		e.copyIn.Store(false)
		var m pgproto3.ErrorResponse
		if e.outcome.Code == "" && m.Decode(body) == nil {
			e.outcome.Code, e.outcome.Message = m.Code, m.Message
		}
		e.complete = e.hasNoReadyForQuery()
		return e.complete
	case 'Z':
		if len(body) == 1 {
			e.outcome.TxStatus = body[0]
		}
		e.complete = true
		return true
	}
	e.complete = e.hasNoReadyForQuery() && e.next == len(e.ops)
	return e.complete
}

// hasNoReadyForQuery says that no ReadyForQuery follows the answer's last message.
func (e *exchange) hasNoReadyForQuery() bool { return !e.ready.Load() && !e.owesSync.Load() }

// answerTypes pairs the messages of the extended protocol with their answers.
// A simple query has no ops, so that the same answers mean nothing there.
var answerTypes = map[byte]string{
	'P': "1", 'B': "2", 'C': "3", 'D': "Tn", 'E': "CIs",
}

func (e *exchange) answered(kind byte) {
	if e.next < len(e.ops) && strings.IndexByte(answerTypes[e.ops[e.next].kind], kind) >= 0 {
		e.next++
	}
}

// rollback takes back what was assumed about the ops that the database did not carry out.
func (e *exchange) rollback() {
	for i := len(e.ops) - 1; i >= e.next; i-- {
		if e.ops[i].undo != nil {
			e.ops[i].undo()
		}
	}
}
