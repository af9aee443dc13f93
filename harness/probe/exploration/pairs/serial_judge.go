package pairs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// judge compares the end of a schedule with the serial orders. The target file's own rules hold too: all serial orders
// may break them.
func (c *requestGroup) judge(ctx context.Context, _ explore.Case, plays []explore.Play) (schedule.Outcome, error) {
	return c.conclude(ctx, plays, func(f invariant.ScheduleFacts) (schedule.Outcome, error) { return c.judgeFacts(ctx, f, plays) })
}

func shownAnswers(plays []explore.Play) (answers []string) {
	for _, play := range plays {
		answers = append(answers, fmt.Sprint(play.Answer.Shown()))
	}
	return answers
}

func (c *requestGroup) judgeFacts(ctx context.Context, facts invariant.ScheduleFacts, plays []explore.Play) (out schedule.Outcome, err error) {
	err = c.learnFor(ctx, *facts.End)
	if err != nil {
		return out, err
	}
	out.Answers = shownAnswers(plays)
	comparison, violated := invariant.JudgeSerial(&c.orders, *facts.End, c.names)
	if len(violated) == 0 {
		d := verdict.Ask(askAboutRefused(*facts.End, c.mostSent)...)
		c.x.Judge.Note(invariant.Judgement{Open: d.Open, Questions: d.Questions})
	}
	out.Serial, out.Violated = &comparison, append(violated, c.x.JudgeSchedule(facts)...)
	for i := range out.Violated {
		out.Violated[i].Pair = c.pair()
	}
	c.noteEnd(out)
	return out, nil
}

// readFacts ends the operation, for a caller that decides later whether to judge it.
func (c *requestGroup) readFacts(ctx context.Context, plays []explore.Play) (facts invariant.ScheduleFacts, err error) {
	_, err = c.conclude(ctx, plays, func(f invariant.ScheduleFacts) (schedule.Outcome, error) {
		facts = f
		return schedule.Outcome{}, nil
	})
	return facts, err
}

// conclude ends the operation, and passes its facts to a rule. The search confirms the finding, in confirmPlaces.
func (c *requestGroup) conclude(
	ctx context.Context, plays []explore.Play, rule func(invariant.ScheduleFacts) (schedule.Outcome, error),
) (out schedule.Outcome, err error) {
	x := c.x
	var f invariant.ScheduleFacts
	f.Crashes, err = x.RestartAfterCrash(ctx)
	if err != nil {
		return out, err
	}
	sent := c.sentSoFar()
	sent.Inspect = func(ctx context.Context) error {
		if err := c.awaitLateRound(ctx, plays); err != nil {
			return err
		}
		return c.readEvidence(ctx, plays, &f)
	}
	judge := func(ctx context.Context, ended operation.Result) (operation.Finding, error) {
		f.Changes = c.sentByDeliveries(ended.Window)
		end, err := c.describe(ctx, ended, plays)
		end = c.asSchedule(end)
		f.End = &end
		if err == nil {
			out, err = rule(f)
		}
		return operation.Finding{Violated: out.Violated, Deferred: true}, err
	}
	_, err = x.Ops.Conclude(ctx, operation.Together, sent, judge)
	return out, err
}

// readEvidence adds what the queries of the target file show.
func (c *requestGroup) readEvidence(ctx context.Context, plays []explore.Play, f *invariant.ScheduleFacts) (err error) {
	bed := c.x.Bed
	if f.Evidence.Always, err = evidence.ReadAlways(ctx, bed.EvidenceDSN(), bed.Target.AlwaysQueries()); err != nil {
		return service.SourceError(bed.Target, "", err)
	}
	f.Key = c.keys[0]
	if c.isOneOperation() {
		f.Promised = c.promisesExecution(plays)
		f.SharedKey, err = c.executions(ctx)
	}
	return err
}

// isOneOperation reports whether all requests have one key, and it means the same at each of their endpoints.
func (c *requestGroup) isOneOperation() bool {
	return c.x.Opts.Keys == rig.SameKey && (c.x.Bed.Target.Key.Shared || c.isOneEndpoint())
}

// compareDeliveries records what different deliveries of one operation do one after the other. The serial orders would
// not show that both of them execute it.
func (c *requestGroup) compareDeliveries(ctx context.Context) {
	x := c.x
	endpoints := slices.Compact(slices.Clone(c.endpoints))
	if x.Observer != nil {
		x.Observer.End(ctx)
	}
	if x.Observer = nil; !c.isOneOperation() || len(endpoints) < 2 {
		return
	}
	o := x.Ops.Observe(ctx, x.Started)
	controls.New(x.Ops).LearnDeliveries(ctx, x.Ops.Client(operation.WarmUp), endpoints)
	sends := func(d effect.Deliveries) bool {
		return slices.ContainsFunc(slices.Concat(d.First.Changes, d.Other.Changes), effect.Change.Leaves)
	}
	if x.Observer = o; !slices.ContainsFunc(o.Facts().Deliveries, sends) {
		o.End(ctx)
	}
}

// sentByDeliveries is the window of the messages and calls of a schedule; nil if the deliveries send none.
func (c *requestGroup) sentByDeliveries(w effect.Window) *effect.Window {
	if !c.x.Observer.Active() {
		return nil
	}
	w.Done, w.Changes = 1, slices.DeleteFunc(slices.Clone(w.Changes), func(change effect.Change) bool { return !change.Leaves() })
	return &w
}

// promisesExecution reports whether the evidence must show an execution. One delivery may leave the work to another,
// so that holds only if all have come and succeeded.
func (c *requestGroup) promisesExecution(plays []explore.Play) bool {
	t := c.x.Bed.Target
	left := func(e target.Endpoint) bool {
		return !slices.ContainsFunc(c.endpoints, func(sent *target.Endpoint) bool { return sent.Name() == e.Name() })
	}
	failed := func(p explore.Play) bool { return !c.x.Succeeded(p) }
	complete := !slices.ContainsFunc(t.AllEndpoints(), left) && !slices.ContainsFunc(plays, failed)
	return complete && !t.ClientsChooseKeys() && len(t.Evidence.Sources()) > 0
}

// executions lists the executions of that key, each by its first row.
func (c *requestGroup) executions(ctx context.Context) (first []string, err error) {
	client := c.x.Ops.Client(operation.WarmUp)
	if len(client.Sources()) == 0 {
		if c.x.Observer == nil { // compareDeliveries has not looked either
			c.x.Judge.Note(invariant.Judgement{Open: []string{"the executions of the shared key were not counted: write evidence.executions"}})
		}
		return nil, nil
	}
	ids, err := client.RowsOfKey(ctx, c.endpoints[0], c.keys[0])
	if err == nil && len(ids) == 0 { // the rows may show {{unique}}, which is the same in all schedules
		ids, err = client.RowsOfKey(ctx, c.endpoints[0], c.seeds[0])
	}
	largest := slices.MaxFunc(c.endpoints, func(a, b *target.Endpoint) int { return a.Effect.Rows - b.Effect.Rows })
	for rows := range slices.Chunk(ids, max(1, largest.Effect.Rows)) {
		first = append(first, rows[0])
	}
	return first, err
}

// learnFor runs the serial orders until one ends like a schedule, or often enough to explain that none does.
func (c *requestGroup) learnFor(ctx context.Context, e serial.End) error {
	if c.x.IsShort() && !c.events {
		found, err := c.learnLeast(ctx, e)
		if found || err != nil {
			return err
		}
	}
	for look := range 1 + secondLooks {
		if err := c.learn(ctx, e.OrdersToCompare(), look > 0); err != nil {
			return err
		}
		if _, found := c.orders.Match(e); found {
			return nil
		}
	}
	if found, err := c.learnLate(ctx, e); found || err != nil {
		return err
	}
	var alone [][]int
	for request := range c.names {
		alone = append(alone, []int{request})
	}
	if err := c.learn(ctx, alone, false); err != nil {
		return err
	}
	return c.lookForChance(ctx, e)
}

// learnLeast runs each order of all requests once, and reports whether one ends like a schedule. If none does, the first
// order runs again, which shows the generated values.
func (c *requestGroup) learnLeast(ctx context.Context, e serial.End) (found bool, _ error) {
	orders := e.OrdersToCompare()
	if err := c.playWholeOrders(ctx, orders); err != nil {
		return false, err
	}
	if _, found := c.orders.Match(e); found {
		return true, nil
	}
	err := c.learn(ctx, orders[:1], false)
	_, found = c.orders.Match(e)
	return found, err
}

// playWholeOrders runs the orders of all requests that have not run yet.
func (c *requestGroup) playWholeOrders(ctx context.Context, orders [][]int) error {
	for _, order := range orders {
		if len(order) < len(c.names) || c.orders.Runs(order) > 0 {
			continue
		}
		if err := c.play(ctx, order); err != nil {
			return err
		}
	}
	return nil
}

// play runs some of the requests, each to its end before the next begins.
func (c *requestGroup) play(ctx context.Context, order []int) error {
	if _, err := c.fresh(ctx); err != nil {
		return err
	}
	plays := make([]explore.Play, len(c.names))
	for _, request := range order {
		play, _, err := c.playAlone(ctx, request, nil)
		if err != nil {
			return err
		}
		plays[request] = play
	}
	if err := c.awaitLateOrder(ctx); err != nil {
		return err
	}
	e, err := c.end(ctx, plays)
	if err != nil {
		return err
	}
	e.Order = slices.Clone(order)
	if e.Order == nil {
		e.Order = []int{}
	}
	c.x.Record(rig.Entry{Testbed: c.x.Testbed, Serial: &e})
	c.orders.Add(e)
	for kind, n := range countSent(e) {
		c.mostSent[kind] = max(c.mostSent[kind], n)
	}
	return nil
}

// playAlone gives a request a schedule of its own, so that statements that the server sends after its answer belong to it.
// between runs while each step is held; it may be nil.
func (c *requestGroup) playAlone(ctx context.Context, request int, between func(done []schedule.Step)) (play explore.Play, steps []schedule.Step, _ error) {
	alone := c.Scenario()
	alone.Fresh = func(context.Context) (explore.Case, error) { return explore.Case{Key: c.keys[request]}, nil }
	alone.Judge = func(_ context.Context, _ explore.Case, all []explore.Play) (schedule.Outcome, error) {
		play = all[request]
		return schedule.Outcome{}, nil
	}
	for other := range alone.Actors {
		alone.Actors[other].Act = func(ctx context.Context, _ explore.Case) explore.Play {
			if other != request {
				return explore.Play{}
			}
			return c.send(ctx, request)
		}
	}
	run, err := c.x.System(alone).Begin(ctx)
	if err != nil {
		return play, nil, err
	}
	for err == nil {
		var m explore.Moment
		m, err = run.Settle(ctx)
		if err != nil || m.Over {
			break
		}
		if between != nil {
			between(steps)
		}
		steps = append(steps, explore.WithValues(run, m.Held[0]))
		err = run.Release(m.Held[0])
	}
	_, finishing := run.Finish(ctx)
	if err != nil || finishing != nil {
		return play, nil, fmt.Errorf("send %s alone: %w", c.names[request], errors.Join(err, finishing))
	}
	return play, steps, nil
}

// learn runs each order until it has run often enough, or once more.
func (c *requestGroup) learn(ctx context.Context, orders [][]int, again bool) error {
	played := false
	for run := range serialRuns {
		for _, order := range orders {
			if c.orders.Runs(order) > run && (run > 0 || !again) {
				continue
			}
			if err := c.play(ctx, order); err != nil {
				return err
			}
			played = true
		}
	}
	if !played {
		return nil
	}
	return c.repeatVarying(ctx)
}

// forgetOrders precedes a race with other requests or other data.
func (c *requestGroup) forgetOrders() {
	c.orders, c.chance = serial.Orders{}, chance{}
	c.x.Record(rig.Entry{Testbed: c.x.Testbed, Group: c.names})
}

// Doubts say why the result is no claim about every order.
func (c *requestGroup) Doubts() verdict.Doubts {
	var out []string
	if one, other, unsteady := c.orders.FindVaryingRuns(); unsteady {
		out = append(out, fmt.Sprintf("two identical runs of %s had different results: %s", serial.Name(one.Order, c.names), c.orders.Difference(one, other, c.names))+
			".\nThe service keeps data outside this database (in memory or Redis), or a background job changes rows. So Idemstorm cannot compare the schedules")
	}
	for request, name := range c.names {
		if status := c.orders.Refusal(request); status != 0 {
			out = append(out, fmt.Sprintf("%s always got %d, so it was not tested.\n"+
				"Check its path, headers and body in the target file, and create what it needs with setup", name, status))
		}
	}
	if c.x.rivals != nil { // the check has seen which values are generated
		return verdict.Doubts{Open: out}.Add(verdict.Ask(c.askAboutOrder()...))
	}
	var questions []result.Question
	for _, place := range c.orders.Left() {
		questions = append(questions, result.Question{
			Kind: result.AmbiguousPlace, Place: place, Text: place + " differed between identical runs, and was not compared.",
			Fixes: []result.Fix{{If: "that is right", Field: result.FieldNotCompared, Value: place, List: true}},
		})
	}
	return verdict.Doubts{Open: out}.Add(verdict.Ask(questions...))
}

// NoLimit is what two requests to one endpoint leave open if both always succeed.
const NoLimit = "two different requests at the limit of a balance, a stock or a quota: no limit was reached. If there is one, begin near it"

// NotChecked says that the requests have not competed for the last of anything, and that their jobs have not raced.
func (c *requestGroup) NotChecked() (out []string) {
	if c.isOneEndpoint() && c.x.Opts.Keys == rig.DifferentKeys && c.orders.AllSucceed() && !c.limitKnown {
		out = append(out, NoLimit)
	}
	return append(out, c.x.Jobs.SerialJobs(c.racedInJobs)...)
}
