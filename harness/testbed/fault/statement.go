package fault

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// onStatements makes the injector of a kind that acts on statements of a path. A spec without a pattern takes byDefault.
func onStatements(byDefault string, action func(Spec) wire.Action) func(Spec, System) (Injector, error) {
	return func(s Spec, w System) (Injector, error) {
		pattern := s.Statement
		if pattern == "" {
			pattern = byDefault
		}
		match, err := compile(pattern)
		if err != nil {
			return nil, err
		}
		strike := &statementInjector{match: match, share: s.shareOrAll(), action: action(s), jitter: s.Jitter}
		w.Paths = slices.DeleteFunc(slices.Clone(w.Paths), func(p Path) bool { return !p.Route.To.Driver.SQL })
		strike.paths, err = findPaths(s, w)
		return strike, err
	}
}

func compile(pattern string) (*regexp.Regexp, error) {
	match, err := regexp.Compile("(?i)" + pattern)
	if err != nil {
		return nil, fmt.Errorf("statement: %w", err)
	}
	return match, nil
}

// checkStatement is the Check of kinds that take a pattern.
func checkStatement(s Spec) error {
	_, err := compile(s.Statement)
	return err
}

// statementInjector controls the proxies of its paths while it lasts. It picks matching statements at regular intervals, so that the share is exact
// without random numbers.
type statementInjector struct {
	match     *regexp.Regexp
	share     float64
	action    wire.Action
	jitter    time.Duration // up to this on top of the action's delay
	paths     []Path
	seen, hit atomic.Int64
}

// Inject implements Injector.
func (s *statementInjector) Inject(context.Context) error {
	return control(s.paths, func(Path) step.Controller { return s })
}

// Heal implements Injector. Statements that are being delayed keep their delay.
func (s *statementInjector) Heal(context.Context) error { return control(s.paths, nobody) }

// Hits implements Injector: statements that it acted on.
func (s *statementInjector) Hits() int64 { return s.hit.Load() }

// mayMiss implements awaiting. A service on a busy machine may send no statement for a while.
func (s *statementInjector) mayMiss(time.Duration) (patience time.Duration, hasHit func() bool) {
	if s.action.Verb == wire.Fail {
		patience = 2 * time.Second
	}
	return patience, func() bool { return s.Hits() > 0 }
}

// Decide implements step.Controller.
func (s *statementInjector) Decide(_ context.Context, at *step.Step) wire.Action {
	if at.Raises == nil || !s.match.MatchString(at.SQL) {
		return wire.Action{}
	}
	var possible []string
	for sqlstate := range strings.FieldsSeq(s.action.Code) {
		if code := at.Raises(sqlstate); code != "" {
			possible = append(possible, code)
		}
	}
	if s.action.Verb == wire.Fail && len(possible) == 0 {
		return wire.Action{}
	}
	return s.nextAction(possible)
}

// nextAction returns what is to happen to the next matching statement. If it is to fail, it gets the next of the errors.
func (s *statementInjector) nextAction(codes []string) wire.Action {
	n := float64(s.seen.Add(1))
	if int64(n*s.share) == int64((n-1)*s.share) {
		return wire.Action{}
	}
	action, hit := s.action, s.hit.Add(1)
	action.Delay += s.extraDelay(hit)
	if action.Verb == wire.Fail {
		action.Code = codes[int(hit)%len(codes)]
	}
	return action
}

const goldenRatio = 0.6180339887498949

// extraDelay is the jitter of the n-th delay. Multiples of the golden ratio spread evenly, however many there are.
func (s *statementInjector) extraDelay(n int64) time.Duration {
	_, part := math.Modf(float64(n) * goldenRatio)
	return time.Duration(part * float64(s.jitter))
}

// Ended implements step.Controller.
func (*statementInjector) Ended(*step.Step, step.Outcome) {}
