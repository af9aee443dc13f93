package fault

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// The commands that may run during the traffic.
const (
	runCleanup = "cleanup"
	runErase   = "erase"
)

// noteErased is the kind of the note that a user was erased. Its text is the user's id.
const noteErased = "erased"

// command runs a maintenance command of the server's binary during the traffic.
var command = Kind{
	Name:  "command",
	Story: "the cleanup of expired keys, or the erasure of users, runs during the traffic",
	Sees:  "nothing; after an erasure, 401 and no records of that user",
	Holds: "cleanup removes only expired keys; the key of an erased user never comes back",
	On:    []Target{Jobs},
	Injector: func(s Spec, w System) (Injector, error) {
		if !w.Target.HasCommand(s.Run) || w.Command == nil || w.Note == nil {
			return nil, fmt.Errorf("run: the target file has no commands.%s", s.Run)
		}
		if s.Run == runCleanup {
			return &jobInjector{every: s.Every, do: func(ctx context.Context) (int64, error) { return 1, w.Command(ctx, runCleanup, nil) }}, nil
		}
		e := &eraser{system: w, last: s.Users}
		if s.Every > 0 {
			return &jobInjector{every: s.Every, do: e.next}, nil
		}
		return &jobInjector{do: func(ctx context.Context) (n int64, err error) {
			for e.erased < e.last && err == nil {
				var one int64
				one, err = e.next(ctx)
				n += one
			}
			return n, err
		}}, nil
	},
	Check: func(s Spec) error {
		switch {
		case s.Run != runCleanup && s.Run != runErase:
			return fmt.Errorf("run: %q is neither %s nor %s", s.Run, runCleanup, runErase)
		case s.Run == runErase && s.Users < 1:
			return errors.New("users: erase needs to know how many")
		}
		return nil
	},
}

// ErasesInPhase reports whether a fault erases users beside the requests of a phase that it names.
func ErasesInPhase(s Spec) bool { return s.Run == runErase && s.Phase != "" }

// eraser erases users 1 to last, in order.
type eraser struct {
	system       System
	erased, last int
}

func (e *eraser) next(ctx context.Context) (int64, error) {
	if e.erased == e.last {
		return 0, nil
	}
	user := strconv.Itoa(e.erased + 1)
	if err := e.system.Command(ctx, runErase, map[string]string{"user": user}); err != nil {
		return 0, err
	}
	e.erased++
	e.system.Note(history.Note{Kind: noteErased, Text: user, User: int64(e.erased)})
	return 1, nil
}
