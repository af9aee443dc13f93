package wait

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
)

func TestASlowJobThatNoStoreShowsEndsInItsOwnOperation(t *testing.T) {
	for name, c := range map[string]struct {
		queue       string
		needs, want time.Duration
		trials      int
	}{
		"a quick job":                {"", Moment, Moment, 1},
		"a slow job":                 {"", 5 * Tick, 5 * Tick, 1},
		"its writes never come":      {"", never, Tick + Latest, 1},
		"only the first trial waits": {"", never, 2*Tick + Latest, 2},
		"its queue would show it":    {"mails", 5 * Tick, Tick, 1},
	} {
		for _, meanwhile := range []explore.Work{explore.WorkNotBegun, explore.WorkUnfinished} {
			stage := &fakeStage{queue: c.queue, needs: c.needs, meanwhile: meanwhile}
			took := fake{}.timed(t, func(ctx context.Context, w *Work) {
				w.Hold(stage)
				for range c.trials {
					_, _ = w.Wait(ctx, Trial, Sent{Executed: true})
				}
			})
			if took != c.want || stage.resumed {
				t.Errorf("%s: waited %v, want %v; the jobs ran freely: %t", name, took, c.want, stage.resumed)
			}
		}
	}
}

func TestPausedJobsNeedASilenceOnlyForWorkThatNoControlHasShown(t *testing.T) {
	for name, c := range map[string]struct {
		purpose Purpose
		sent    Sent
		want    time.Duration
	}{
		"a trial":         {Trial, Sent{Executed: true}, 100 * ms},
		"a fresh control": {Control, Sent{Executed: true}, 110 * ms},
		"its repetition":  {Control, Sent{}, 2000 * ms},
		"another route":   {Together, Sent{Executed: true, OtherRoutes: true}, 2100 * ms},
	} {
		took := fake{file: twoSeconds}.timed(t, func(ctx context.Context, w *Work) {
			w.Hold(&fakeStage{needs: 100 * ms})
			_, _ = w.Wait(ctx, c.purpose, c.sent)
		})
		if took != c.want {
			t.Errorf("%s: waited %v, want %v", name, took, c.want)
		}
	}
}

func TestAJobGetsTheTimeOfTheContractToRecoverFromAFault(t *testing.T) {
	const recovery = 10 * time.Second
	for _, needs := range []time.Duration{recovery, never} {
		var done Completion
		took := fake{}.timed(t, func(ctx context.Context, w *Work) {
			w.Contract.Recovery = recovery
			w.Hold(&fakeStage{needs: needs, meanwhile: explore.WorkUnfinished})
			done, _ = w.Wait(ctx, Trial, Sent{Executed: true, Fault: &Fault{Name: "cut-after"}})
		})
		if took != min(needs, Tick+recovery) || errors.As(done.Unfinished, new(UnfinishedError)) != (needs == never) {
			t.Errorf("a job that needs %v: waited %v, and left %v", needs, took, done.Unfinished)
		}
	}
}
