package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Scenario is the case that the exploration was opened for.
func (x *Searcher) Scenario() (explore.Scenario, error) {
	if x.subject != nil {
		return x.subject.Scenario(), nil
	}
	c, err := rig.FindCase(x.Opts.Case)
	if err != nil {
		return explore.Scenario{}, err
	}
	name := x.Bed.Target.Name
	for _, part := range []string{x.Opts.Variant, x.Opts.Strategy} {
		if part != "" {
			name += " " + part
		}
	}
	var first rig.SetupRequests
	return x.withWebhookActors(explore.Scenario{
		Saved:  x.SavedAtOnce(),
		Name:   fmt.Sprintf("%s: %d × %s, %s", name, x.Opts.Requests, x.Endpoint.Scope, c.Name),
		Actors: x.actors(c),
		Fresh: func(ctx context.Context) (explore.Case, error) {
			out, err := x.BeginTrial(ctx)
			if err != nil {
				return out, err
			}
			if c.Command == "erase" { // each schedule needs a user of its own
				if x.erased++; x.erased >= len(x.Bed.Accounts.Users) {
					return out, errors.New("no user is left that was not erased yet")
				}
				user := x.Bed.Accounts.Users[x.erased]
				out.User, out.Token = user.ID, user.Token
			}
			if c.Completed {
				first.Put(x.Send(ctx, x.RetryClient(), out, target.Usual))
			}
			if c.Before == "" {
				return out, nil
			}
			route, _ := x.Contract.Route(x.Endpoint.Name())
			if _, err := x.Side.Aside.Exec(ctx, c.Before, out.Key, out.User, route.Scope(), route.TTL.Seconds()); err != nil {
				return out, fmt.Errorf("prepare a case: %w", err)
			}
			return out, nil
		},
		Judge: func(ctx context.Context, cs explore.Case, plays []explore.Play) (schedule.Outcome, error) {
			crashes, err := x.RestartAfterCrash(ctx)
			if err != nil {
				return schedule.Outcome{}, err
			}

			beside, stuck := explore.SideEffects{Plays: first.Get(cs.Key)}, x.Stuck.Load()
			if c.Sent > 0 {
				request := x.Request(cs, target.Usual)
				beside.Plays = append(beside.Plays, explore.Play{
					Answer: schedule.Answer{Class: explore.Lost},
					Sent: []explore.Attempt{{
						Method: request.Method, Path: request.Path, Body: request.Body, Request: request.Meaning, Key: cs.Key,
						SentNS: -int64(c.Sent), DoneNS: -int64(c.Sent - c.Sent/10), Replica: 1,
					}},
				})
			}
			var retried []string
			if c.Command == "erase" { // the user cannot send requests any more
				at := plays[len(plays)-1].DoneNS
				beside.Events = []history.Event{{Note: &history.Note{AtNS: at, Kind: "erased", Text: strconv.FormatInt(cs.User, 10), User: cs.User}}}
			} else if stuck {
				plays = x.AskUntilFinal(ctx, cs, plays, rig.LongEnough)
			} else {
				var late []history.Event
				retried = x.writesOfRetries(func() { plays, late = x.settle(ctx, cs, plays) })
				beside.Events = append(beside.Events, late...)
			}
			played := playedSchedule{x: x, c: cs, plays: plays, beside: beside, crashes: crashes, erases: c.Command == "erase", stuck: stuck}
			played.retried = retried
			_, err = x.Ops.Conclude(ctx, operation.Trial, x.SentBy(plays), played.judge)

			return played.outcome, err
		},
	})
}

// RestartAfterCrash starts the processes again that have ended by themselves in a schedule, and says so.
func (x *Searcher) RestartAfterCrash(ctx context.Context) (crashes []verdict.Crash, err error) {
	for _, replica := range x.Bed.Replicas {
		if ending, ended := replica.ExitStatus(); ended && ending.ByItself {
			crashes = append(crashes, keeper.NewCrash(replica, ending, 0))
		}
	}
	if crashes == nil {
		return nil, nil
	}
	x.crashes = append(x.crashes, crashes...)
	return crashes, x.Keeper.HealAll(ctx)
}

// actors are the requests of a case, and what happens at the same time.
func (x *Searcher) actors(c rig.Plot) (out []explore.Actor) {
	for n := range x.Opts.Requests {
		client, kind := x.Client(n), target.Usual
		actor := explore.Actor{Name: x.AttemptName(n), Class: "request"}
		if c.Others != "" {
			actor.Name, actor.Class = "request", ""
			if n > 0 {
				actor.Name, actor.Class, kind = fmt.Sprintf("other %d", n), "other", c.Others
			}
		}
		actor.Act = func(ctx context.Context, cs explore.Case) explore.Play {
			play := x.Send(ctx, client, cs, kind)
			if !c.Retries || client.Final(play.Sent[0]) {
				return play
			}
			again := x.Send(ctx, client, cs, kind)
			again.Sent = append(play.Sent, again.Sent...)
			return again
		}
		out = append(out, actor)
	}
	if len(store.Having[store.Expirer](x.Bed.Attached())) > 0 && x.Bed.Target.LocksExpire() > 0 && x.Aim == rig.NoFaults {
		out = append(out, explore.Time())
	}
	switch {
	case c.Stales:
		// Real time passes, so that no row has to be changed. It is an actor because the moment matters.
		out = append(out, explore.Actor{Name: "time", Act: func(ctx context.Context, _ explore.Case) explore.Play {
			answer := schedule.Answer{Class: "done"}
			// The simple protocol makes it one step.
			if _, err := x.Side.Clock.Exec(ctx, fmt.Sprintf(sleepSQL, (x.Opts.StaleAfter+20*time.Millisecond).Seconds()), pgx.QueryExecModeSimpleProtocol); err != nil {
				answer = schedule.Answer{Class: "failed", Body: err.Error()}
			}
			return explore.Play{Answer: answer}
		}})
	case c.Command != "":
		out = append(out, explore.Actor{Name: c.Command, Act: func(ctx context.Context, cs explore.Case) explore.Play {
			ctx, cancel := context.WithTimeout(ctx, rig.LongestSchedule)
			defer cancel()
			answer := schedule.Answer{Class: "done"}
			if err := x.Bed.RunOn(ctx, x.Side.CommandDSN, c.Command, map[string]string{"user": strconv.FormatInt(cs.User, 10)}); err != nil {
				answer = schedule.Answer{Class: "failed", Body: err.Error()}
			}
			return explore.Play{Answer: answer}
		}})
	}
	return out
}

// sleepSQL sleeps in the database. Unlike a statement that waits for a lock, it lets no other actor continue meanwhile.
const sleepSQL = `SELECT pg_sleep(%f) /* time passes */`

// settle asks for the keys that have no final answer after a schedule. If the time limit for them is not known, one more request shows their state.
// late says when this machine was late meanwhile: then the time limit proves nothing.
func (x *Searcher) settle(ctx context.Context, c explore.Case, plays []explore.Play) (_ []explore.Play, late []history.Event) {
	x.Stage.ExpireLocks(ctx, c.Key)
	if !slices.ContainsFunc(plays, x.IsOpen) {
		return plays, nil
	}
	if within := x.Judge.Recovery; within > 0 {
		begun := make(chan struct{})
		close(begun)
		stop := (&service.CommitTimer{
			Database: x.Bed.Inspector(), Zero: c.Began, Late: min(service.CommitLate, within/10), After: within / 100,
			Note: func(n history.Note) { late = append(late, history.Event{Note: &n}) },
		}).Run(ctx, begun)
		plays = x.AskUntilFinal(ctx, c, plays, within)
		stop()
		return plays, late
	}
	client := x.RetryClient()
	for i, play := range plays {
		if len(play.Sent) == 1 && !client.Final(play.Sent[0]) {
			ctx, cancel := context.WithTimeout(ctx, rig.AnsweredWithin)
			again := client.Send(ctx, c, x.Request(c, target.Kind(play.Sent[0].Request)))
			cancel()
			again.Settle = true
			plays[i].Sent = append(plays[i].Sent, again)
			break
		}
	}
	return plays, nil
}
