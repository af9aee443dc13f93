package wait

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

var twoSeconds = target.Target{EffectsWithin: "2s"}

// isAbout allows for the pause between two looks.
func isAbout(took, want time.Duration) bool { return took >= want && took <= want+min(want/4, 50*ms) }

func TestFreeJobsEndWithTheirQueueAndThenASilence(t *testing.T) {
	oneRow := Sent{Enough: func(w effect.Window) bool { return len(w.Changes) > 0 }}
	for name, c := range map[string]struct {
		service fake
		purpose Purpose
		sent    Sent
		want    time.Duration
		left    error
	}{
		"a warm-up":                {fake{file: twoSeconds}, WarmUp, Sent{}, 0, nil},
		"a prompt service":         {fake{}, Trial, Sent{}, Moment, nil},
		"an experiment":            {fake{}, Experiment, Sent{}, 250 * ms, nil},
		"a queue and a lag":        {fake{file: twoSeconds, queueEnds: 300 * ms}, Control, Sent{}, 2300 * ms, nil},
		"a job that stays":         {fake{queueEnds: never}, Trial, Sent{}, Moment, ErrQueued},
		"jobs without a record":    {fake{background: Background{LosesJobs: true}}, Trial, Sent{}, 500 * ms, nil},
		"a job that keeps failing": {fake{queueEnds: time.Minute}, Experiment, Sent{MayNeverEnd: true}, Latest + 250*ms, nil},
		"the awaited row":          {fake{file: twoSeconds, writes: []time.Duration{400 * ms}}, Trial, oneRow, 400 * ms, nil},
		"no such row":              {fake{file: twoSeconds}, Trial, oneRow, 2000 * ms, nil},
		"no such row again":        {fake{file: twoSeconds, confirming: true}, Trial, oneRow, 2250 * ms, nil},
		"load with late writes":    {fake{file: twoSeconds, writes: []time.Duration{1500 * ms, 3000 * ms}}, Load, Sent{}, 5000 * ms, nil},
	} {
		took := c.service.timed(t, func(ctx context.Context, w *Work) {
			done, err := w.Wait(ctx, c.purpose, c.sent)
			if err != nil || !errors.Is(done.Unfinished, c.left) {
				t.Errorf("%s: left %v, error %v", name, done.Unfinished, err)
			}
		})
		if !isAbout(took, c.want) {
			t.Errorf("%s: waited %v, want %v", name, took, c.want)
		}
	}
}

func TestTrafficWaitsForAWorkerThatHasFallenBehind(t *testing.T) {
	file, err := target.Parse("idemstorm.yaml", []byte("version: 6\nurl: http://127.0.0.1:1\nrequest: {path: /pay}\nevidence: {command: [ls]}"))
	if err != nil {
		t.Fatal(err)
	}
	for written, want := range map[time.Duration]time.Duration{0: 0, 200 * ms: 450 * ms} {
		took := fake{file: file, writes: []time.Duration{written}}.timed(t, func(ctx context.Context, w *Work) {
			done, err := w.Wait(ctx, Load, Sent{Traffic: &Traffic{
				Acked:     func() (map[string]bool, error) { return map[string]bool{"k1": true}, nil },
				Effects:   func(context.Context) ([]string, int, error) { return nil, 0, nil },
				EndLeases: func(context.Context, int) (bool, error) { return false, nil },
				Waits:     func() func() { return func() {} },
			}})
			if err != nil || done.Unfinished != nil {
				t.Errorf("left %v, error %v", done.Unfinished, err)
			}
		})
		if !isAbout(took, want) {
			t.Errorf("a row after %v: waited %v, want %v", written, took, want)
		}
	}
}

func TestTheFirstOperationMeasuresItsPromisedWork(t *testing.T) {
	for _, lag := range []time.Duration{0, 3 * time.Second} {
		fake{writes: []time.Duration{0, lag}}.timed(t, func(ctx context.Context, w *Work) {
			_, err := w.Wait(ctx, Reference, Sent{Promised: true, Grew: func(effect.Window) bool { return w.window.Busy(ctx) }})
			if got := w.Profile().Lag(); err != nil || !isAbout(got, lag) || w.Expected().NothingFollows != (lag == 0) {
				t.Errorf("a row after %v: measured %v and %+v, error %v", lag, got, w.Expected(), err)
			}
		})
	}
}

func TestAnOperationThatNobodyEndsGetsTheRestOfItsTimeOnce(t *testing.T) {
	took := fake{file: twoSeconds}.timed(t, func(ctx context.Context, w *Work) {
		w.NoteBegin()
		w.NoteAnswer()
		time.Sleep(1500 * ms)
		w.Await(ctx, Settled())
		w.Finish(ctx)
	})
	if took != 2*time.Second {
		t.Errorf("the operation took %v, want its effects_within", took)
	}
}

func TestATrialEndsWithItsWorkOnlyIfAQueueShowsThatEnd(t *testing.T) {
	oneRow := Sent{Enough: func(w effect.Window) bool { return len(w.Changes) > 0 }}
	for background, want := range map[Background]time.Duration{
		{}:                                   Tick,
		{FeedsItself: true}:                  400 * ms,
		{FeedsItself: true, LosesJobs: true}: Tick,
	} {
		took := fake{background: background, writes: []time.Duration{400 * ms}}.timed(t, func(ctx context.Context, w *Work) {
			w.Adopt(Timing{Lag: Tick})
			w.NoteAnswer()
			_, _ = w.Wait(ctx, Trial, oneRow)
			w.NoteEnd(Trial, oneRow)
			w.Finish(ctx)
		})
		if !isAbout(took, want) {
			t.Errorf("%+v: the operation took %v, want %v", background, took, want)
		}
	}
}

func TestTheStepsAfterAnAnswerEndBeforeTheNextOperation(t *testing.T) {
	for name, end := range map[string]func(context.Context, *Work){
		"a control": func(ctx context.Context, w *Work) { _, _ = w.Wait(ctx, Control, Sent{}) },
		"a warm-up": func(ctx context.Context, w *Work) { _ = w.Await(ctx, Settled()) },
	} {
		for _, lateSteps := range []bool{false, true} {
			const commit = 320 * ms
			took := fake{writes: []time.Duration{80 * ms, 160 * ms, 240 * ms, commit}}.timed(t, func(ctx context.Context, w *Work) {
				w.Adopt(Timing{LateSteps: lateSteps})
				w.NoteBegin()
				end(ctx, w)
			})
			if lateSteps && (took < commit || took > Tick) || !lateSteps && took > Moment {
				t.Errorf("%s, late steps %v: the wait took %v", name, lateSteps, took)
			}
		}
	}
}

func TestAQueueIsNotAwaitedOnceItsWorkerDoesNotStayUp(t *testing.T) {
	took := fake{queueEnds: time.Minute, givenUp: time.Second}.timed(t, func(ctx context.Context, w *Work) {
		if done, err := w.Wait(ctx, Control, Sent{}); err != nil || done.Unfinished != ErrQueued {
			t.Errorf("the wait has ended with %v and %v", done.Unfinished, err)
		}
	})
	if took > 2*time.Second {
		t.Errorf("it took %v on the test's own clock", took)
	}
}
