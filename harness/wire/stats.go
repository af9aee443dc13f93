package wire

import "sync/atomic"

// Stats counts what a proxy did since it began to listen. It shows whether a fault had an effect. All counts but Active only grow.
type Stats struct {
	Accepted     int64 // connections accepted, refused ones included
	Active       int64 // connections open now
	Refused      int64 // new connections reset because of the link
	Reset        int64 // open connections reset by the link, Proxy.Reset or an action
	Unreachable  int64 // connections dropped because the server did not accept
	Cancels      int64 // requests to cancel a statement forwarded
	BytesUp      int64 // client to server
	BytesDown    int64 // server to client
	Statements   int64 // statements or commands forwarded
	Shaped       int64 // chunks that were held, delayed or throttled
	Injected     int64 // errors answered without the server
	DroppedReply int64 // answers of the server withheld from the client
	Unparsed     int64 // connections that can no longer be followed and pass unread
	OutOfTurn    int64 // in an unknown protocol: data that the server sent unasked, and requests that it left unanswered
}

// Counters are what Stats are read from.
type Counters struct {
	Accepted, Active, Refused, Reset, Unreachable, Cancels atomic.Int64
	Statements, Shaped, Injected, DroppedReply, Unparsed   atomic.Int64
	OutOfTurn                                              atomic.Int64
	bytes                                                  [2]atomic.Int64
}

// Stats returns the counts so far.
func (p *Proxy) Stats() Stats {
	c := &p.Count
	return Stats{
		Accepted: c.Accepted.Load(), Active: c.Active.Load(), Refused: c.Refused.Load(),
		Reset: c.Reset.Load(), Unreachable: c.Unreachable.Load(), Cancels: c.Cancels.Load(),
		BytesUp: c.bytes[up].Load(), BytesDown: c.bytes[down].Load(),
		Statements: c.Statements.Load(), Shaped: c.Shaped.Load(),
		Injected: c.Injected.Load(), DroppedReply: c.DroppedReply.Load(), Unparsed: c.Unparsed.Load(),
		OutOfTurn: c.OutOfTurn.Load(),
	}
}
