package controls

import (
	"context"
	"errors"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// send runs controls one after the other. It reports whether all could be run.
func (l *Learner) send(ctx context.Context, prepare Prepare, kinds []effect.Kind, p operation.Purpose) bool {
	var request Request
	for _, kind := range kinds {
		if kind == effect.Keyless && l.ops.Traits().Lags && l.requiresKey {
			continue // it would cost a wait, and show nothing
		}
		o := operation.Operation{Purpose: p}
		if kind != effect.Repetition {
			o.Prepare = prepare.into(&request, kind, len(l.sent))
		}
		l.sent = append(l.sent, kind)
		err := l.sendOne(ctx, o, &request, kind)
		if err != nil {
			l.observer.Missing("effects could not be compared, because a single " + l.bed.Target.Words().Request +
				" without a fault failed: " + err.Error())
		}
		if err != nil || !l.observer.Active() {
			return false
		}
	}
	return true
}

// sendOne runs an operation with the request that it prepares, and keeps its window.
func (l *Learner) sendOne(ctx context.Context, o operation.Operation, request *Request, kind effect.Kind) error {
	var status int
	var answer []byte
	var files listings
	o.Send = func(ctx context.Context) (sent operation.Sent, err error) {
		files = l.beforeControl(kind)
		compareDelayedJobs := l.observer.CountDelayedJobs(ctx, kind)
		fireOwnTimers := l.timers.Watch(l.ops, kind)
		status, answer, err = request.Send(ctx)
		fireOwnTimers(ctx)
		sent.Executed, sent.OtherRoutes = kind != effect.Repetition && contract.Success(status), request.OtherRoutes
		if l.overlapping {
			sent.Enough = func(effect.Window) bool { return true }
		}
		sent.Inspect = func(context.Context) error {
			compareDelayedJobs()
			if kind == effect.Fresh && l.observer.JobsGivenUp(ctx) > 0 {
				l.noteFailedJob()
			}
			return nil
		}
		return sent, err
	}
	ended, err := l.ops.Run(ctx, o)
	if err != nil {
		return err
	}
	w := request.describe(ended.Window, kind, status, answer)
	w.Changes = append(w.Changes, l.filesOfControl(ctx, kind, files)...)
	w.Key = l.NameOf(request.Key)
	return l.keep(ctx, w, status)
}

// describe makes a control of the window of a request.
func (r Request) describe(w effect.Window, kind effect.Kind, status int, answer []byte) effect.Window {
	w.Kind, w.Key, w.Path, w.Request, w.Status, w.Answer = kind, r.Key, r.Path, r.Body, status, string(answer)
	if r.headers != nil {
		w.Hashed = effect.HashesOf(*r.headers, w.Changes)
	}
	return w
}

// noteFailedJob leaves the verdict to the careful controls, if the test may have taken away the rows of that job.
func (l *Learner) noteFailedJob() {
	if l.hasty && l.ops.Traits().MayOrphanJobs() {
		l.orphaned = true
		return
	}
	l.observer.Missing("a job failed without a fault, and " + l.bed.Attached().Jobs.Names() + " gave it up. See the log of its worker")
}

// keep adds a window to the controls, if its request has got the answer that its kind needs.
func (l *Learner) keep(ctx context.Context, w effect.Window, status int) error {
	l.accepted = l.accepted || status == http.StatusAccepted
	l.requiresKey = l.requiresKey || w.Kind == effect.Keyless && status/100 == 4
	switch success := contract.Success(status); {
	case !l.observer.Active(), !wasTaken(w.Kind, status):
		return nil
	case w.Kind == effect.Fresh && status == 0:
		return errors.New("it got no answer")
	case w.Kind == effect.Fresh && !success:
		return errors.New("it was " + contract.Answered(status))
	case (w.Kind == effect.Keyless || w.Kind == effect.Other) && !success: // the service requires a key, or refuses the request
		return nil
	case w.Kind == effect.Refusal && status/100 != 4:
		l.observer.NotChecked("what a refused request changes, because the service did not refuse refused_body")
		return nil
	case w.Kind == effect.Repetition && l.sent[len(l.sent)-2] == effect.Fresh:
		earlier := l.observer.Facts().Controls
		l.observer.SkipIDs(ctx, earlier[len(earlier)-1].Changes)
	}
	l.observer.AddControl(w)
	return nil
}

// NameOf is the key by which the changes of an operation may name it. A short key would be found everywhere.
func (l *Learner) NameOf(key string) string {
	const distinctive = 5
	if given := l.bed.Target.Key.Value; l.ops.Traits().SameKey && len(given) >= distinctive {
		return given
	}
	return key
}
