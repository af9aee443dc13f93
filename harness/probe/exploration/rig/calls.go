package rig

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// CountsCalls reports whether the target file names calls to other services that one key may make only once.
func (x *system) CountsCalls() bool { return len(x.Bed.Target.CountedCalls()) > 0 }

// CallsCompanions reports whether a process has called a companion.
func (x *system) CallsCompanions() bool { return service.CalledCompanions(x.Bed) > 0 }

// madeKeys says when the time of each key has begun. All keys of a target have the same length.
type madeKeys struct {
	mu     sync.Mutex
	at     map[string]time.Time
	length int
}

// Begin notes that the time of a key begins now, and returns that moment.
func (k *madeKeys) Begin(key string) time.Time {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.at == nil {
		k.at = map[string]time.Time{}
	}
	k.at[key], k.length = time.Now(), len(key)
	return k.at[key]
}

// findIn returns the newest key that a text contains; "" for none.
func (k *madeKeys) findIn(text string) (key string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for i := 0; k.length >= service.ShortestName && i+k.length <= len(text); i++ {
		if part := text[i : i+k.length]; k.at[part].After(k.at[key]) {
			key = strings.Clone(part)
		}
	}
	return key
}

// mostOfOne returns the positions of the most calls of one kind and one key. A call without a key belongs to the one whose
// time began at a moment. Those of older keys do not count, and a newer key, as of a warm-up, has its own.
func (k *madeKeys) mostOfOne(calls []httpwire.ExecutedCall, since time.Time, mayRepeat func(kind string) bool) (most []int) {
	groups := map[[2]string][]int{}
	for i, call := range calls {
		k.mu.Lock()
		made, known := k.at[call.Name]
		k.mu.Unlock()
		if known && made.Before(since) || mayRepeat(call.Kind) {
			continue
		}
		group := [2]string{call.Kind}
		if made.After(since) {
			group[1] = call.Name
		}
		groups[group] = append(groups[group], i)
		if len(groups[group]) > len(most) {
			most = groups[group]
		}
	}
	return most
}

// OnceCallsSince is mostCalls, as they were sent, when no call is at work any more.
func (x *system) OnceCallsSince(ctx context.Context, since time.Time) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, AnsweredWithin)
	defer cancel()
	if err := x.Bed.Ledger.Settle(ctx); err != nil {
		return nil, err
	}
	sent, _ := x.mostCalls(since)
	return sent, nil
}

// mostCalls lists the most frequent kind of the counted calls since a moment: a key may make one call of each kind, such
// as a charge and a mail. A call that carries another key belongs to that one, as when a timer takes old work up again.
func (x *system) mostCalls(since time.Time) (sent []string, calls []httpwire.ExecutedCall) {
	texts, all := x.Bed.Ledger.Since(since), x.Bed.Ledger.CallsSince(since) // both have the same order
	mayRepeat := func(call string) bool { return operation.MayRepeat(x.Ops, call) }
	for _, i := range x.Made.mostOfOne(all[:min(len(texts), len(all))], since, mayRepeat) {
		sent, calls = append(sent, texts[i]), append(calls, all[i])
	}
	return sent, calls
}

// GuessedCalls returns the place of the calls if costly facts rest on nothing but their time: fewer than two of them
// carry the key. Such a finding counts only if it comes again.
func (x *Rig) GuessedCalls(c explore.Case, f invariant.ScheduleFacts) []effect.Place {
	if f.Calls = nil; !x.Observer.Active() || x.IsCostly(f) {
		return nil
	}
	_, calls := x.mostCalls(c.Made)
	own := slices.DeleteFunc(slices.Clone(calls), func(call httpwire.ExecutedCall) bool { return call.Name != c.Key })
	if len(calls) < 2 || len(own) > 1 {
		return nil
	}
	return []effect.Place{{Table: calls[0].Kind}}
}

// notCounted lists the calls to other services that may have an effect twice, unseen.
func (x *Rig) notCounted() (out []result.Question) {
	for _, call := range service.UnjudgedCalls(x.Bed, x.Observer.Active()) {
		request, host, _ := strings.Cut(call, " at ")
		once := func(when, list string) result.Fix {
			return result.Fix{If: when, Field: "calls", Value: fmt.Sprintf("{%s: {once: [%s]}}", host, list)}
		}
		out = append(out, result.Question{
			Kind: result.UndeclaredCall, Place: call, Text: "the target file does not say whether the calls " + call + " may be repeated.",
			Fixes: []result.Fix{once("not", effect.Place{Table: request}.Declaration()), once("they may", "")},
		})
	}
	if x.CountsCalls() && x.Bed.Ledger.Empty() && !needsNoCreation(x.Bed.Target, x.Bed.CallPaths) {
		out = append(out, result.Question{Kind: result.Misfit, Text: "no call was made that is listed under once; compare method and path"})
	}
	return out
}

// needsNoCreation reports whether only the default of a simulated Stripe lists calls under once, and that Stripe has
// answered the service without a refusal. Such a service has other business there, such as reading a payment. A mail
// server lists nothing by method and path, and may serve only other routes.
func needsNoCreation(t target.Target, paths []testbed.CallPath) bool {
	for env, c := range t.Calls {
		if len(c.Once) == 0 || env == t.Mail.Service() {
			continue
		}
		called := slices.ContainsFunc(paths, func(p testbed.CallPath) bool { return p.Service == env && p.Proxy.Calls() > 0 })
		refused := slices.ContainsFunc(paths, func(p testbed.CallPath) bool { return p.Service == env && p.Proxy.Refused() != "" })
		if c.Simulate == "" || !slices.Equal(c.Once, stripe.Creations()) || !called || refused {
			return false
		}
	}
	return true
}
