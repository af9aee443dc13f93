package rediswire

import (
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Controller decides what happens to each command. Many connections call its methods at once, and each connection calls them in order: Decide, Ended,
// Decide, …
type Controller interface {
	// Decide is called before a command is forwarded, and holds it until it returns. ctx ends when the client or the connection is gone.
	Decide(ctx context.Context, command *Command) wire.Action
	// Ended is called once for every command that was decided, before the client can see the reply.
	Ended(command *Command, outcome Outcome)
}

// Passive is a Controller that only watches: each command passes, whatever Decide returns. So pipelines are not taken apart, and Decide may be
// called for later commands of a connection before, or while, Ended is called for earlier ones.
type Passive interface {
	Controller
	Passive()
}

// Command is one command of a client.
type Command struct {
	Conn   uint64     // of the connection; counts from 1
	Server string     // see wire.Conn.Dialled
	Args   []string   // the first is its name
	Queued [][]string // for EXEC: the commands that it runs

	later chan []clientInput // what its client has sent since; nil outside a proxy
}

// IsFollowed reports whether a later command waits behind one that is held.
func IsFollowed(c *Command) bool { return len(c.later) > 0 }

// Name is the command's name in upper case.
func (c *Command) Name() string { return strings.ToUpper(c.Args[0]) }

// String writes the command for people, as redis-cli takes it. Long values are shortened.
func (c *Command) String() string {
	if len(c.Queued) == 0 {
		return text(c.Args)
	}
	parts := []string{"MULTI"}
	for _, args := range c.Queued {
		parts = append(parts, text(args))
	}
	return strings.Join(append(parts, "EXEC"), "; ")
}

func text(args []string) string {
	words := []string{strings.ToUpper(args[0])}
	for _, arg := range args[1:] {
		words = append(words, Quote(arg))
	}
	return strings.Join(words, " ")
}

// Outcome is the result of a command.
type Outcome struct {
	End   wire.End
	Reply string // for people, shortened
	Error string // the first word of an error, such as READONLY
}

// errorTexts are the errors that a server answers when it cannot serve for a while, by their first word. The texts say what Redis means by them.
var errorTexts = map[string]string{
	"BUSY":        "Redis is busy running a script",
	"CLUSTERDOWN": "The cluster is down",
	"LOADING":     "Redis is loading the dataset in memory",
	"MASTERDOWN":  "Link with MASTER is down",
	"MISCONF":     "Redis cannot write its snapshot to disk, and refuses writes",
	"OOM":         "command not allowed when used memory > 'maxmemory'",
	"READONLY":    "You can't write against a read only replica",
}

// OnWrites tells whether a server answers writes alone with an error.
func OnWrites(code string) bool { return code == "READONLY" || code == "OOM" || code == "MISCONF" }

// CanFail tells whether a server can answer a command with an error. Some errors answer writes alone, and none answers what sets a connection up.
func (c *Command) CanFail(code string) bool {
	for _, args := range append([][]string{c.Args}, c.Queued...) {
		switch name := strings.ToUpper(args[0]); {
		case slices.Contains(connecting, name):
		case !OnWrites(code), !slices.Contains(readers, name) && name != "EXEC":
			return true
		}
	}
	return false
}

var (
	connecting = []string{"AUTH", "CLIENT", "COMMAND", "ECHO", "HELLO", "INFO", "PING", "QUIT", "RESET", "SELECT", "READONLY", "READWRITE"}
	// readers are the reads that claims and locks use. Any other command counts as a write.
	readers = []string{"EXISTS", "GET", "HEXISTS", "HGET", "HGETALL", "HMGET", "KEYS", "LRANGE", "MGET", "PTTL", "SCAN", "SISMEMBER", "SMEMBERS", "STRLEN", "TTL", "WATCH", "UNWATCH", "ZRANGE", "ZSCORE"}
)

// Injectable lists the errors that Fail words as Redis does.
func Injectable() []string {
	return []string{"BUSY", "LOADING", "MISCONF", "OOM", "READONLY"}
}

func errorReply(code string) []byte {
	if code == "" {
		code = "ERR"
	}
	message, known := errorTexts[code]
	if !known {
		message = "injected by the proxy"
	}
	return []byte("-" + code + " " + message + "\r\n")
}
