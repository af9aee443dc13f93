package keeper

import (
	"context"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProcessesComeBackWithoutDisturbingTheirTrial(t *testing.T) {
	const replaced = "kill first, start first, ok 1, ok 1, ok 1"
	heal := func(f *fake, ctx context.Context) error { return f.Heal(ctx, WarmUp{Servers: []int{1}, Successes: 2}) }
	for name, c := range map[string]struct {
		harm           func(first, worker *fakeProcess)
		timing         Timing
		reacts         func(*fake, context.Context) error // inside the trial
		proofs         int
		inTrial, after string
		record         Record
	}{
		"no harm": {harm: func(_, _ *fakeProcess) {}},
		"a server exits": {
			harm: func(first, _ *fakeProcess) { first.crash() }, reacts: heal,
			inTrial: "fails 1, start first, ok 1, ok 1", record: Record{Restarts: 1},
		},
		"a server exits after its trial": {
			harm:  func(first, _ *fakeProcess) { first.crash() },
			after: "start first", record: Record{Restarts: 1},
		},
		"a server exits, and the data go back": {
			harm: func(first, _ *fakeProcess) { first.crash() }, timing: Never, reacts: heal, proofs: 1,
			inTrial: "start first", after: "proof 1", record: Record{Restarts: 1},
		},
		"a worker exits": {
			harm:  func(_, worker *fakeProcess) { worker.crash() },
			after: "start worker", record: Record{Restarts: 1, Companions: []string{"worker"}},
		},
		"a server hangs": {
			harm: func(first, _ *fakeProcess) { first.hangs = true }, reacts: heal,
			inTrial: "fails 1, ok 2", after: replaced, record: Record{Hung: true},
		},
		"a worker consumes no more": {
			harm:  func(_, worker *fakeProcess) { worker.deaf = true },
			after: "kill worker, start worker", record: Record{Unsubscribed: true},
		},
		"a server leaves work out": {
			harm: func(first, _ *fakeProcess) { first.losesWork = true }, reacts: (*fake).Prove,
			inTrial: replaced,
		},
		"connections break": {
			harm: func(first, _ *fakeProcess) { first.broken = 2 }, reacts: heal,
			inTrial: "fails 1, fails 1, ok 1, ok 1",
		},
		"connections break, and a setup could hide work": {
			harm: func(first, _ *fakeProcess) { first.broken = 1 }, timing: AfterTrial, reacts: heal,
			after: "fails 1, ok 1, ok 1",
		},
		"all connections break, and the data go back": {
			harm: func(first, _ *fakeProcess) { first.broken = 1 }, timing: Never, reacts: (*fake).HealAll,
			after: "fails 1, ok 1, ok 2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake()
				expect := func(when, want string, err error) {
					if got := f.take(); err != nil || got != want {
						t.Errorf("%s: %q, want %q; %v", when, got, want, err)
					}
				}
				f.timing = c.timing
				c.harm(f.all[1], f.all[-1])
				if c.reacts != nil {
					expect("inside the trial", c.inTrial, c.reacts(f, t.Context()))
				}
				f.Struck(c.proofs)
				expect("after the trial", c.after, f.Ready(t.Context()))
				expect("once more", "", f.Ready(t.Context()))
				if got := f.Record(); !reflect.DeepEqual(got, c.record) || len(f.told) > 0 {
					t.Errorf("the record is %+v, want %+v; the user was told %q", got, c.record, f.told)
				}
			})
		})
	}
}

func TestAWaitNoticesADeadWorkerAtOnce(t *testing.T) {
	neverStays := func(p *fakeProcess) {
		p.neverStays = true
		p.crash()
	}
	for name, c := range map[string]struct {
		ends    func(*fakeProcess)
		starts  int
		says    string
		givesUp bool
	}{
		"it exits":           {ends: (*fakeProcess).crash, starts: 1, says: "worker has ended by itself (exit code 1)"},
		"it never stays up":  {ends: neverStays, starts: mostExits, says: "ends again after each start", givesUp: true},
		"a fault has hit it": {ends: func(p *fakeProcess) { _ = p.Kill() }},
		"it goes on working": {ends: func(*fakeProcess) {}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake()
				working, stop := f.Watch(t.Context())
				defer stop()
				synctest.Wait()
				c.ends(f.all[-1])
				synctest.Wait() // no time passes
				starts, told := strings.Count(f.take(), "start worker"), strings.Join(f.told, "\n")
				if starts != c.starts || !strings.Contains(told, c.says) || (working.Err() != nil) != c.givesUp {
					t.Errorf("%d starts, and the wait has %v; the user was told %q", starts, working.Err(), told)
				}
			})
		})
	}
}

func TestWaitsSideBySideStartAWorkerOnceThatHasDiedBeforeThem(t *testing.T) {
	f := newFake()
	f.all[-1].crash()
	_, stopOuter := f.Watch(t.Context())
	_, stopInner := f.Watch(t.Context())
	stopInner()
	stopOuter()
	if got := f.take(); got != "start worker" {
		t.Error(got)
	}
}

func TestNoWaitHidesACrashFromTheSupervisorOfLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		stopSupervisor := f.Supervise(t.Context(), time.Now())
		_, stop := f.Watch(t.Context())
		f.all[-1].crash()
		stop()
		if crashes := stopSupervisor(); len(crashes) != 1 {
			t.Errorf("the crashes are %+v", crashes)
		}
	})
}
