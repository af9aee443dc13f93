package record

import (
	"context"
	"errors"
	"io"
	"os/exec"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Source sends the requests of a recording: Command, FirstPage, a Person, or a Player of their clicks.
type Source interface {
	// send passes each request through begin. ended is the error of a command that has failed.
	send(ctx context.Context, bed *testbed.Testbed, begin beginFunc, log io.Writer) (ended, err error)
	// complete adds what only the source knows.
	complete(*Recording)
}

// Command is the one in the field record.
type Command struct{}

func (Command) send(ctx context.Context, bed *testbed.Testbed, begin beginFunc, log io.Writer) (ended, err error) {
	relay := newRelay(begin)
	defer relay.stop()
	err = bed.Record(ctx, relay.hear, log)
	if _, exited := errors.AsType[*exec.ExitError](err); exited && ctx.Err() == nil {
		return err, nil
	}
	return nil, err
}

func (Command) complete(*Recording) {}
