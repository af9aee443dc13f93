// Package turnwire only forwards, to harness/internal/wire/turn, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/wire/turn].
package turnwire

import (
	"context"
	"time"

	internal "github.com/idemstorm/idemstorm/harness/internal/wire/turn"
)

// Expire ends the time to live of a key in memcached, and says what became of it. A key that lives longer than lives has been written by somebody else.
func Expire(ctx context.Context, addr, key string, lives time.Duration) string {
	return internal.Expire(ctx, addr, key, lives)
}

// Meaning is what can be read of a request or an answer.
type Meaning = internal.Meaning

// Read understands memcached and MongoDB. Of other protocols it finds the words.
func Read(data []byte) Meaning {
	return internal.Read(data)
}

// Controller decides what happens to each request. Many connections call its methods at once, and each connection calls them in order: Decide, Ended, Decide, …
type Controller = internal.Controller

// Request is what a client sends in one turn.
type Request = internal.Request

// Options says where a proxy listens and which server it leads to.
type Options = internal.Options

// Proxy is the path of clients to a server.
type Proxy = internal.Proxy

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	return internal.Listen(o)
}

// TurnLasts bounds a turn in an unknown protocol. An answer begins within this time, and has no longer pause.
const TurnLasts = internal.TurnLasts
