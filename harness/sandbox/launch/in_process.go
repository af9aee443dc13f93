package launch

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// InProcess lets the caller serve requests in its own process, as a Go test does.
type InProcess struct {
	Command // for everything but the servers
	Serve   func(n int, dsn string) (baseURL string, err error)
}

// Prepare implements Launcher.
func (l InProcess) Prepare(s Spec) Process {
	if s.Role != seal.Server {
		return l.Command.Prepare(s)
	}
	return &served{serve: func() (string, error) { return l.Serve(s.Number, s.Database) }}
}

type served struct {
	serve func() (string, error)
	url   string
}

func (s *served) Start(context.Context) (err error) {
	if s.url == "" {
		s.url, err = s.serve()
	}
	return err
}

func (s *served) URL() string { return s.url }
