package exploration

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	turnwire "github.com/idemstorm/idemstorm/harness/internal/wire/turn"
)

// noSteps says that nothing could be explored, if the service's only store runs inside it.
func (x *system) noSteps() []verdict.Question {
	embedded := x.bed.Attached().Unordered()
	if len(embedded) == 0 || !x.stage.Stepless() {
		return nil
	}
	return verdict.AskEach(verdict.NoSteps, "the statements to "+strings.Join(embedded, " and ")+
		" pass no proxy, so they cannot be ordered")
}

// checkTurns fails if a store without a driver has not kept to turns, although the requests came one at a time. A search
// would wait in vain for an answer to each of its steps.
func (x *system) checkTurns(ctx context.Context) error {
	routes := slices.DeleteFunc(x.bed.Attached().Routes(), func(r *store.Route) bool {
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
