package service

import (
	"cmp"
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// LearnAnswers adds to the client's contract what the successes of an endpoint look like. A request that fails teaches
// nothing; the checks of the target file report it. The error says that new requests no longer get the answer that the
// first one got. To learn that answer would turn each refusal into a success.
func (r *Client) LearnAnswers(ctx context.Context, e *target.Endpoint) error {
	return LearnAnswers(ctx, r, e, nil)
}

// LearnAnswers is that method for a caller that has the answers to a usual request of the first user and to its
// repetition. Unless the service has other users, those save a key.
func LearnAnswers(ctx context.Context, r *Client, e *target.Endpoint, earlier []Answer) error {
	// Rows that name their operation leave no room for requests outside the plan, and positions are used up.
	unplannedAllowed := r.Target.Evidence.By != target.ByOperation && !e.UsesPosition()
	if r.Contract.Meanings.Undeclared != contract.ByControls || !unplannedAllowed || e.NoKey {
		return nil
	}
	for _, kind := range []target.Kind{target.Usual, target.Other, target.Slow} {
		if !e.Has(kind) {
			continue
		}
		if more, err := r.learnKind(ctx, e, kind, earlier); !more {
			return err
		}
	}
	return nil
}

// learnKind sends a request and its repetitions under each of two keys. It reports whether other kinds need controls too.
func (r *Client) learnKind(ctx context.Context, e *target.Endpoint, kind target.Kind, earlier []Answer) (more bool, err error) {
	users := r.Bed.Accounts.Users
	first, withCookie := r.successes(ctx, e, kind, users[0], 3)
	if len(first) == 0 {
		return false, nil
	}
	var second []contract.Received
	if kind == target.Usual && len(r.Target.Users) < 2 && len(r.Target.Seed.Command) == 0 {
		second = leadingSuccesses(e, earlier)
	}
	if len(second) == 0 {
		second, _ = r.successes(ctx, e, kind, users[1%len(users)], 2)
	}
	if kind == target.Usual {
		if err := cmp.Or(r.checkLikeFirst(e, first), r.checkLikeFirst(e, second)); err != nil {
			return false, err
		}
	}
	for i := range min(len(first), len(second)) {
		more = !r.Contract.Learn(first[i], second[i]) || more
	}
	contract.LearnExecutions(&r.Contract.Meanings, first, second, withCookie)
	if len(first) == 3 {
		r.Contract.LearnHeaders(first[1], first[2])
		r.Contract.Meanings.ClaimsMayExpire = r.Target.LockLifetime+r.Target.RecoversWithin == ""
	}
	return more, nil
}

// checkLikeFirst compares the first of the answers under a new key with the first success of the endpoint.
func (r *Client) checkLikeFirst(e *target.Endpoint, answers []contract.Received) error {
	stored, found := r.firstSuccess.Load(e.Name())
	if !found || len(answers) == 0 {
		return nil
	}
	first := stored.(Answer)
	if !r.Contract.Contradicts(first.Received, answers[0]) {
		return nil
	}
	later := Answer{Body: answers[0].Body, Received: answers[0], secrets: first.secrets}
	return fmt.Errorf("%w: %s: request: a new request was answered %s, but the first one %s. If the service has a rate limit, "+
		"raise it for the test. If both are successes, declare them under answers.success", ErrTargetFile, r.Target.File(), later, first)
}

// successes sends a request n times under a new key, and returns the answers before the first that is no success.
func (r *Client) successes(ctx context.Context, e *target.Endpoint, kind target.Kind, user target.Account, n int) (list []contract.Received, withCookie bool) {
	key, err := r.NewKeyAt(ctx, e, user)
	if err != nil {
		return nil, false
	}
	for range n {
		a, err := r.Ask(ctx, r.Bed.URLs()[0], e, kind, user, key)
		if err != nil || !contract.Success(a.Status) {
			break
		}
		a.Received.Route = e.Name()
		list = append(list, a.Received)
		withCookie = a.withCookie
	}
	return list, withCookie
}

func leadingSuccesses(e *target.Endpoint, answers []Answer) (list []contract.Received) {
	for _, a := range answers {
		if !contract.Success(a.Status) {
			break
		}
		a.Received.Route = e.Name()
		list = append(list, a.Received)
	}
	return list
}
