package rig

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// NoSteps says that nothing could be explored, if the service's only store runs inside it.
func (x *system) NoSteps() []result.Question {
	embedded := x.Bed.Attached().Unordered()
	if len(embedded) == 0 || !x.Stage.Stepless() {
		return nil
	}
	return result.AskEach(result.NoSteps, "the statements to "+strings.Join(embedded, " and ")+
		" pass no proxy, so they cannot be ordered")
}

// checkTurns fails if a store without a driver has not kept to turns, although the requests came one at a time. A search
// would wait in vain for an answer to each of its steps.
func (x *system) checkTurns(ctx context.Context) error {
	routes := slices.DeleteFunc(x.Bed.Attached().Routes(), func(r *store.Route) bool {
		return r.Link() == nil || capture.Sees(r.To.Store)
	})
	if len(routes) == 0 {
		return nil
	}
	if err := service.Pause(ctx, turnwire.TurnLasts+service.Promptly); err != nil {
		return err
	}
	for _, r := range routes {
		if r.Link().Stats().OutOfTurn > 0 {
			return fmt.Errorf("stores.%s pushes data, or leaves requests unanswered, in a protocol that Idemstorm does not "+
				"know, so its steps cannot be ordered; test it with --skip explore,crash-points", r.To.Name)
		}
	}
	return nil
}

// StepsShowEffects reports whether each effect that is judged is made by a step. A line in a file is not.
func (x *system) StepsShowEffects() bool {
	t := x.Bed.Target
	outside := func(source string) bool {
		return source == target.SourceFile || source == target.SourceCommand || source == target.SourceHTTP
	}
	filesRest := len(t.Stores) == 0 && !x.Bed.FilesChangedSince(x.ready)
	return (len(t.UncapturedStores()) == 0 || filesRest) && !slices.ContainsFunc(t.Evidence.Sources(), outside)
}

// ReachesAll reports whether each part of the work is a step that a crash point can strike.
func (x *Rig) ReachesAll() bool {
	hidden := x.Stage.Stepless() || len(x.Bed.Attached().Unordered()) > 0 || len(x.Stores) > 0
	return x.StepsShowEffects() && !hidden && x.Jobs.ReachesJobs()
}
