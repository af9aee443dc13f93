package preflight

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/decide"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// showEffects runs the controls. It says what one request does, and proposes a declaration for each ambiguous place.
func (c *targetCheck) showEffects(ctx context.Context) error { return c.learnEffects(ctx, false) }

func (c *targetCheck) learnEffects(ctx context.Context, again bool) error {
	c.quickenPollers(ctx)
	o := c.ops.Observe(ctx, c.started)
	defer o.Close()
	logs, jobLogs := service.MarkLogs(c.Bed), c.markJobLogs()
	learner := controls.New(c.ops)
	learner.Thorough, learner.MayBeIdle, learner.MayDecide = true, c.idle != nil, c.mayDecide
	learner.Learn(ctx, c.notingRefusals(controls.WithClient(c.Client)), controls.Further(c.ops, c.Target, !c.requiresKey)...)
	if !c.failed {
		c.askAboutCrashedJob(ctx, jobLogs, o.Facts().Declared.UndeclaredCalls)
	}
	if c.failed {
		return nil
	}
	if !c.triedPollers && !again && measure.MayPoll(c.ops) { // its worker was still starting
		o.Close()
		return c.learnEffects(ctx, true)
	}
	c.ops.Expect(operation.Waits{QueuesNothing: learner.Set().QueuesNothing()})
	c.ops.Expect(operation.Waits{Prompt: c.ops.Waits().QueuesNothing && learner.Set().Prompt()}) // the first line shortens the lag
	timers := measure.Timers(c.ops)
	learner.HasTimers = c.scheduler || timers.FireWithin() > 0
	learner.Prove(ctx, c.Client)
	learner.Experiment(ctx, c.Client)
	measure.WatchVisitors(ctx, c.ops)
	if c.noteScarce(o.Facts().Controls) {
		return nil
	}
	if err := c.RateLimit(); err != nil {
		return err
	}
	o.Update(func(f *effect.Facts) { f.Doubled = c.Doubled })
	if c.Bed.SharesWorkDir() {
		o.NotChecked("files in the working directory, because other stages ran there at the same time; --parallel 1 looks at them")
	}
	c.controls, c.invented, c.model = learner.Set(), inventedIn(o), o.Model()
	c.keyStore = effect.KeyStoreOf(o.Facts())
	c.Target.Redactor().Learn(o.Facts()) // the notes quote rows
	if why := cmp.Or(passesAllOn(c.Target, o.Facts().Controls), dropsAll(c.Target, o.Facts(), logs.Errors())); why != "" {
		c.failed, c.refused, c.whyRefused = true, &refusal{target: c.Target}, why
		return nil
	}
	if why := effect.AboutOtherClients(o.Facts()); why != "" {
		c.addFailure("%s", why)
		return nil
	}
	if does := o.Model().OneRequest(); len(does) > 0 {
		c.addSuccess("effects: one %s %s", c.Target.Words().Request, strings.Join(does, ", "))
	}
	if wait := c.ops.Waits().Effects; wait > 0 {
		c.addSuccess("effects_within: work follows the %s. idemstorm test waits for it, and writes the line effects_within: %v",
			c.Target.Words().Answer, wait)
	}
	if table := o.FindWitness(); table != "" {
		c.addSuccess("evidence: not needed; the rows of %s show the executions of each key", table)
	} else if len(c.Sources()) == 0 {
		c.say(CheckNote{Unjudged, "evidence: no table shows the executions of each key, so a run compares the effects of all keys together"})
	}
	if c.live.Keyless = o.Model().SharedKeylessAnswer(); c.live.Keyless != "" {
		c.say(CheckNote{Unjudged, fmt.Sprintf("key: a request without a key was answered %s, but saved nothing. "+
			`All requests without a key seem to get the same stored answer. The scenario "answers" tests this`, c.live.Keyless)})
	}
	if c.askAboutReached(o); !c.failed && (c.endIfNothingShows(o) || c.endIfWorkLacksRows(o) || c.endIfAllDeclined(o)) {
		return nil
	}
	judged := judgeControls(o.Facts())
	judged.Decisive, judged.Gaps = learner.Decides(), learner.Gaps()
	judged.Timers, judged.Scheduler = timers, c.scheduler && measure.MayHideScheduler(c.ops)
	for _, runtime := range testbed.LackingPreloads(c.Bed) {
		judged.NotChecked = append(judged.NotChecked, "timers and lines of code under "+runtime+", since it did not load the test's preload")
	}
	judged.Delays = slices.Sorted(maps.Keys(o.DelayedJobs()))
	if c.controlled != nil && ctx.Err() == nil && !c.controlled(judged) || c.failed {
		c.hasEnough, c.decided = !c.failed, judged.Decisive
		c.failed = true
		return nil
	}
	found := o.Model().Controls()
	found.Differences = slices.Concat(found.Differences, c.sendDuplicates(ctx, o))
	found.Differences = slices.DeleteFunc(found.Differences, c.propose)
	j := invariant.JudgeEffects(found)
	for _, v := range j.Violated {
		c.suspect(suspicion(v))
	}
	for _, why := range j.Open {
		c.say(CheckNote{Unjudged, "effects: " + why})
	}
	for _, what := range j.NotChecked {
		c.say(CheckNote{Unjudged, "not checked: " + what})
	}
	return ctx.Err()
}

// sendDuplicates sends some requests several times at once, and returns the places that only such contention changes.
func (c *targetCheck) sendDuplicates(ctx context.Context, o *observe.Observer) []effect.Difference {
	const keys, duplicates = 5, 4
	if c.Target.Running() || !o.Active() || c.calibrates || c.ops.Traits().Exclusive {
		return nil
	}
	var all []operation.Operation
	for n := range keys {
		if fresh := controls.Fresh(controls.WithClient(c.Client), n); c.ops.Begin(ctx, operation.WarmUp, fresh.Prepare) == nil {
			all = append(all, fresh)
		}
	}
	ended, err := c.ops.Run(ctx, operation.Operation{Purpose: operation.Experiment, Send: func(ctx context.Context) (operation.Sent, error) {
		ctx, cancel := context.WithTimeout(ctx, service.ShownWithin)
		defer cancel()
		for _, fresh := range all {
			var sending sync.WaitGroup
			for range duplicates {
				sending.Go(func() { _, _ = fresh.Send(ctx) }) // a run judges the answers
			}
			sending.Wait()
		}
		return operation.Sent{}, nil
	}})
	if err != nil { // the caller asks ctx
		return nil
	}
	w := ended.Window
	w.Open = keys * duplicates
	return slices.DeleteFunc(o.Model().Compare(w).Differences, func(d effect.Difference) bool {
		return d.Usual || d.Class != effect.Ambiguous
	})
}

// propose says that a difference is ambiguous, if it is. It proposes the declaration that a proof supports.
func (c *targetCheck) propose(d effect.Difference) bool {
	if d.Class != effect.Ambiguous || d.During == effect.Late || d.Store == effect.Unnamed {
		return false
	}
	if d.During == effect.Tested {
		d.Sentence = fmt.Sprintf("Concurrent duplicates changed %s, which a single %s does not.", d.Place, c.Target.Words().Request)
	}
	fix, _ := decide.About(d, effect.Declared{}).Recommended()
	otherwise := "If it must happen only once, name it under once instead"
	switch {
	case fix.Field != result.FieldOnce && fix.Field != result.FieldNotCompared:
		c.say(CheckNote{Unjudged, fmt.Sprintf("effects: %s If it must happen only once, write once: [%s]. "+
			"If it only counts or logs, write not_compared: [%[2]s]", d.Sentence, d.Declaration())})
		return true
	case d.Main:
		otherwise = "It is the main effect"
	case fix.Field == result.FieldOnce:
		otherwise = "If it only counts or logs, name it under not_compared instead"
	}
	c.proposal(Proposal{fix.Field, d.Declaration()})
	c.say(CheckNote{Unjudged, fmt.Sprintf("effects: %s Proposed: %s: [%s]. %s", d.Sentence, fix.Field, d.Declaration(), otherwise)})
	return true
}
