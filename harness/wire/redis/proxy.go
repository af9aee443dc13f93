package rediswire

import (
	"bufio"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Options says where a proxy listens and which server it leads to.
type Options = wire.FollowOptions

// Proxy is the path of clients to a Redis server.
type Proxy = wire.StepProxy[Controller]

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	o.Secure = true
	return wire.Follow(o, func(p *Proxy, c *wire.Conn, r *bufio.Reader) { newSession(p, c).run(r) })
}
