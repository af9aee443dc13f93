package preflight

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// predict says what run and explore are going to do with the target, so that nobody learns it after minutes.
func (c *targetCheck) predict(ctx context.Context) error {
	all, err := scenarios.General(c.Target)
	if err != nil {
		return err
	}
	var runs []string
	for _, s := range all {
		if why := s.CheckTarget(c.Target); why != nil {
			c.say(CheckNote{Unjudged, fmt.Sprintf("run: the scenario %s will be left out: %s", s.Name, why)})
		} else {
			runs = append(runs, s.Name)
		}
	}
	c.addSuccess("run: these scenarios will run: %s", strings.Join(runs, ", "))

	var judged []string
	for _, id := range invariant.AllIDs() {
		_, unstated := c.Contract.Unstated[id]
		if !unstated && (id != "always" || len(c.live.Always) > 0) {
			judged = append(judged, id)
		}
	}
	c.addSuccess("run: these checks will run: %s", strings.Join(judged, ", "))
	for _, line := range notJudged(c.Contract) {
		c.say(CheckNote{Unjudged, "not checked: " + line})
	}
	if len(c.live.Always) == 0 {
		c.say(CheckNote{Unjudged, "not checked: always: write SQL queries of your own that must never return a row, such as always: {no-negative-balance: SELECT * FROM accounts WHERE balance < 0}"})
	}
	return c.predictExploration(ctx)
}

// mostNamed bounds the invariants that are named for one reason.
const mostNamed = 3

// notJudged lists the invariants that would be judged with another line in the target file, grouped by that.
func notJudged(c contract.Contract) (out []string) {
	by := map[string][]string{}
	var reasons []string
	for _, id := range c.Addable {
		why := c.Unstated[id]
		if by[why] == nil {
			reasons = append(reasons, why)
		}
		by[why] = append(by[why], id)
	}
	for _, why := range reasons {
		names := by[why]
		if more := len(names) - mostNamed; more > 0 {
			names = append(slices.Clone(names[:mostNamed]), fmt.Sprintf("%d more", more))
		}
		out = append(out, strings.Join(names, ", ")+": "+why)
	}
	return out
}

// predictExploration sends a request and its duplicate, and looks at the statements that the explorer would hold.
func (c *targetCheck) predictExploration(ctx context.Context) error {
	if err := (rig.Options{Target: c.Target}).Validate(); err != nil {
		c.say(CheckNote{Unjudged, "explore will not run: " + err.Error()})
		return nil
	}
	if c.calibrates { // the search itself follows
		return nil
	}
	key, err := c.NewKey(ctx, c.Bed.Accounts.Users[0])
	if err != nil {
		return err
	}
	var statements pgstore.Observer
	if err := statements.Watch(c.Bed.Attached()); err != nil {
		return err
	}
	var sent [2][]pgstore.Observed
	for i := range sent {
		began := time.Now()
		if _, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], key); err != nil {
			return err
		}
		sent[i] = statements.Between(began, time.Now())
	}

	// The observer sees only the steps that the explorer parses.
	unobserved := slices.ContainsFunc(drivers.Of(c.Target), func(d store.Driver) bool {
		return d.Field != "" && !d.Service && !d.Steps.Traits().Parsed
	})
	var open []string
	switch {
	case unobserved || len(c.Target.Stores) > 0: // requests may meet there
	case len(sent[0]) == 0:
		open = append(open, "a request sends no SQL statement that could be put in another order")
	case len(sent[1]) == 0:
		open = append(open, "a duplicate is answered without an SQL statement, so Idemstorm cannot see what decides the answer")
	}
	var catalog statement.Catalog
	if dsn := c.Bed.PostgresDSN(); dsn != "" {
		var err error
		if catalog, err = statement.OpenCatalog(ctx, dsn); err != nil {
			return err
		}
	}
	if i := slices.IndexFunc(sent[0], func(s pgstore.Observed) bool { return s.HidesRace(catalog) }); i >= 0 {
		open = append(open, "the proxy cannot stop inside one message that reads, writes and commits: "+shortStatement(sent[0][i].SQL))
	}
	known := slices.DeleteFunc(service.StoresInUse(c.Bed), func(s service.Store) bool { return s.Kind == "" })
	if len(known) > 0 && !c.Target.Reduction {
		open = append(open, "the service is connected to "+service.Listed(known)+", where "+c.Target.Words().Attempts+" may share data that Idemstorm cannot see; if they do not, write reduction: true")
	}
	if calls := service.UnjudgedCalls(c.Bed, true); len(calls) > 0 {
		open = append(open, "the target file does not say whether these calls may be repeated (add once under calls): "+strings.Join(calls, ", "))
	}
	switch {
	case len(open) > 0:
	case len(sent[0]) == 0 || unobserved:
		c.addSuccess("explore: it will put the steps of the %s in every order", c.Target.Words().Attempts)
		return nil
	default:
		c.addSuccess("explore: it will put the statements of the %s (%d each) in every order", c.Target.Words().Attempts, len(sent[0]))
		return nil
	}
	c.say(CheckNote{Unjudged, "explore can find violations, but cannot show that there are none: " + strings.Join(open, "; ")})
	return nil
}

// shortStatement is the beginning of a statement.
func shortStatement(sql string) string {
	const most = 60
	text := []rune(schedule.OneLine(sql))
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}
