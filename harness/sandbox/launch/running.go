package launch

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// Running stands for servers that somebody else has started.
type Running struct {
	Command // for everything but the servers
	URLs    []string
}

// Prepare implements Launcher.
func (l Running) Prepare(s Spec) Process {
	if s.Role != seal.Server {
		return l.Command.Prepare(s)
	}
	return running(l.URLs[s.Number-1])
}

type running string

func (running) Start(context.Context) error { return nil }
func (r running) URL() string               { return string(r) }
