package controls

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// Decides reports whether the controls end the test, with doubled work that the runner has confirmed.
func (l *Learner) Decides() bool { return l.confirmed && l.createsAgain() }

func (l *Learner) createsAgain() bool {
	return l.observer.Active() && effect.CreatesAgain(l.observer.Model())
}

// confirmDoubled hands plainly doubled work to the runner, if each further operation would wait for jobs. Without that
// wait a search is quick, and adds the steps to the finding.
func (l *Learner) confirmDoubled(ctx context.Context, prepare Prepare) {
	waits := l.ops.Traits().Lags || l.bed.FeedsItself()
	if !l.MayDecide || !waits || !l.createsAgain() {
		return
	}
	l.ops.Configure(operation.Options{Plain: func(int) operation.Operation { return Fresh(prepare, len(l.sent)) }})
	judged := invariant.JudgeEffects(l.observer.Model().Controls())
	found := operation.Finding{Violated: judged.Violated, Tentative: true}
	l.confirmed, _ = l.ops.ConfirmBy(ctx, found, func() (bool, error) { // after an error, the stages run as usual
		sent := l.send(ctx, prepare, []effect.Kind{effect.Fresh, effect.Repetition}, operation.Experiment) // controls keep short sleeps
		return sent && l.createsAgain(), ctx.Err()
	})
}
