// Package turnwire follows connections on which client and server take turns, whatever their protocol is: the client sends a request, and sends the next one
// when it has its answer. memcached and MongoDB work so. A Controller sees each request before the server does, may hold it, and decides what happens to it.
//
// A request begins with the first bytes that the client sends after an answer, and it is answered with the first bytes from the server. What the client sends
// until then belongs to the same request. Stats.OutOfTurn shows a protocol that does not work so, such as that of a broker.
package turnwire

import (
	"bufio"
	"context"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Controller decides what happens to each request. Many connections call its methods at once, and each connection calls them in order: Decide, Ended, Decide, …
type Controller interface {
	// Decide is called before a request is forwarded, and holds it until it returns. ctx ends when the client or the connection is gone.
	Decide(ctx context.Context, r *Request) wire.Action
	// Ended is called once for every request that was decided, before the client can see the answer. reply is its beginning.
	Ended(r *Request, end wire.End, reply []byte)
}

// Request is what a client sends in one turn.
type Request struct {
	Conn uint64 // of the connection; counts from 1
	Data []byte // its beginning, as far as it came in one piece
	Meaning
}

// Options says where a proxy listens and which server it leads to.
type Options = wire.FollowOptions

// Proxy is the path of clients to a server.
type Proxy = wire.StepProxy[Controller]

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	return wire.Follow(o, func(p *Proxy, c *wire.Conn, r *bufio.Reader) { newSession(p, c).run(r) })
}
