package explore

import (
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// exiting is a server that exits over a number of requests, and then answers.
type exiting int

func (left *exiting) RoundTrip(*http.Request) (*http.Response, error) {
	*left--
	if *left >= 0 {
		return nil, io.EOF
	}
	return &http.Response{StatusCode: http.StatusCreated, Header: http.Header{}, Body: http.NoBody}, nil
}

func TestARestartDoesNotCountAgainstTheTimeOfAKey(t *testing.T) {
	const within = 10 * time.Second
	profile, _ := contract.FindProfile("ietf")
	spec := contract.Spec{Profile: &profile, Routes: []contract.Route{{ID: contract.ServiceRoute, Tier: contract.TierClosed}}}
	for exits, recovers := range map[exiting]bool{2: true, 4: true, 1000: false} {
		synctest.Test(t, func(t *testing.T) {
			client := NewClient(func() string { return "http://127.0.0.1" }, 1, spec.Contract())
			client.HTTP = &http.Client{Transport: new(exits)}
			c, r := Case{Began: time.Now(), Key: "key"}, Request{Method: http.MethodPost, Path: "/"}
			sent := []Attempt{client.Send(t.Context(), c, r)}
			sent = append(sent, client.Settle(t.Context(), c, r, within, func(sent []Attempt) bool {
				AwaitRestart(sent, func() { time.Sleep(time.Minute) })
				return false
			})...)
			f := invariant.ScheduleFacts{Key: c.Key, Recovery: within}
			f.Operations, f.Events = facts(c, contract.ServiceRoute, []Play{{Sent: sent}})
			judged := invariant.JudgeSchedule(client.Contract, nil, f)
			fails := schedule.Outcome{Violated: judged.Violated}.Breaks("recovers")
			if fails == recovers || len(judged.Open) > 0 || len(sent) > 20 || AskedFor(sent) > within {
				t.Errorf("%d exits: %d attempts in %v: %+v", exits, len(sent), AskedFor(sent), judged)
			}
		})
	}
}

func TestAWaitSkipsItsOwnRestartsAndStillEnds(t *testing.T) {
	stage, began := &Stage{}, time.Now()
	NoteRestart(stage, time.Hour)
	until := began
	skip := SkippingRestarts(stage, &until)
	for n := range 2 * mostSkips {
		skip()
		if got, want := until.Sub(began), time.Duration(min(n, mostSkips))*time.Minute; got != want {
			t.Errorf("after %d restarts, the wait is %v longer, want %v", n, got, want)
		}
		NoteRestart(stage, time.Minute)
	}
}
