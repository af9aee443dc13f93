// Package rediswire only forwards, to harness/internal/wire/redis, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/wire/redis].
package rediswire

import internal "github.com/idemstorm/idemstorm/harness/internal/wire/redis"

// Controller decides what happens to each command. Many connections call its methods at once, and each connection calls them in order: Decide, Ended,
// Decide, …
type Controller = internal.Controller

// Passive is a Controller that only watches: each command passes, whatever Decide returns. So pipelines are not taken apart, and Decide may be
// called for later commands of a connection before, or while, Ended is called for earlier ones.
type Passive = internal.Passive

// Command is one command of a client.
type Command = internal.Command

// Outcome is the result of a command.
type Outcome = internal.Outcome

// OnWrites tells whether a server answers writes alone with an error.
func OnWrites(code string) bool {
	return internal.OnWrites(code)
}

// Injectable lists the errors that Fail words as Redis does.
func Injectable() []string {
	return internal.Injectable()
}

// Options says where a proxy listens and which server it leads to.
type Options = internal.Options

// Proxy is the path of clients to a Redis server.
type Proxy = internal.Proxy

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	return internal.Listen(o)
}

// Quote writes a value so that it can be read as one word, and shortens it.
func Quote(value string) string {
	return internal.Quote(value)
}
