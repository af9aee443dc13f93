package rig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Options say what to explore. Target and Dir are required.
type Options struct {
	Target  target.Target
	Program string // path of idemstorm, for targets that are part of it; "" is this program
	Variant string // broken variant of the target; "" is the target itself
	Dir     string // takes the logs of the servers
	BinDir  string // directory of the PostgreSQL binaries; "" searches for them

	// Postgres is a server of OpenExplorationPostgres, which explorations share. nil starts one for this exploration alone; see crashes.Options.NeedsOwnPostgres.
	Postgres *testbed.Postgres

	Case       string   // one of Cases; default duplicates
	Endpoint   string   // of the requests; default the main one
	Requests   int      // default 2, or 1 if a command runs at the same time
	Together   []string // endpoints whose requests run at the same time instead, judged by how they end one after the other; names may repeat
	Keys       KeyUse   // of such requests; default different
	OneProcess bool     // all requests go to one server process, instead of one process each
	Strategy   string   // claim strategy of the target; "" is its own
	Isolation  string   // of the target's transactions; "" is its own
	StaleAfter time.Duration
	Deadline   time.Duration // the server's limit for one request; default longer than any schedule
	Quiet      time.Duration // see explore.StageOptions
	Params     bool          // show bound parameters in schedules

	// Serve starts the n-th server, from 1, in the caller's own process, on a database URL, and returns the server's base URL; the caller ends it
	// after Close. nil starts the target's command. Such servers cannot be killed.
	Serve func(n int, dsn string) (baseURL string, err error)

	// FactsDir takes the file with the facts of every schedule, from which they can be judged again; "" saves none.
	FactsDir string

	afterTraffic bool // see ForRivals
	journal      *journal.Writer
	ranOut       func(string)                  // see Series
	tell         func(about, line string)      // the same; may be nil
	findsAll     bool                          // the same
	pool         *pool.Pool                    // lends the testbed; nil is a pool of one
	series       *Series                       // shares the testbed and its calibration; nil keeps them for this exploration alone
	known        calibration.Calibration       // see Series
	learn        func(calibration.Calibration) // the same; may be nil
	explored     *calibration.Explored         // by an earlier exploration of the service; may be nil

	keysStick bool     // the route has failed, since a key got no final answer. No further key is given its whole time
	proved    []string // see confirm.Findings.TakeAsProved
	unused    bool     // a borrowed testbed must be new
	memory    bool     // lines that use variables of all requests are steps; see takesHooks
	ownViews  bool     // the servers of a saved schedule had their own views of the files
}

const (
	LongestSchedule = 60 * time.Second        // no schedule holds a statement for longer
	shortStaleAfter = 400 * time.Millisecond  // when claims go stale within a schedule; longer than the time between two steps
	erasableUsers   = 2000                    // more than the schedules that a case has by default, because each of them erases a user
	WarmUps         = keeper.UsualSuccesses   // successful requests to each server before the first schedule
	listening       = 1200 * time.Millisecond // how long the servers get no request, to learn which statements they send without one
	AnsweredWithin  = keeper.AnswersWithin    // bound on a request that nothing holds

	crashStaleAfter = 300 * time.Millisecond // with crash points, claims are abandoned early, so that a retry soon succeeds
	crashDeadline   = 2 * time.Second
)

// exploreSettings turn off what could happen between two steps: time-outs, autovacuum and checkpoints.
var exploreSettings = map[string]string{
	"autovacuum": "off", "lock_timeout": "0", "statement_timeout": "0", "idle_in_transaction_session_timeout": "0", "max_connections": "100",
	"checkpoint_timeout": "1d",
	"shared_buffers":     "16MB", "wal_buffers": "1MB", // each testbed has a server, and reloads fill any cache with dead rows
}

// OpenExplorationPostgres starts a PostgreSQL server for any number of explorations.
func OpenExplorationPostgres(ctx context.Context, binDir string) (*testbed.Postgres, error) {
	settings := maps.Clone(exploreSettings)
	delete(settings, "max_connections") // the usual number is enough for several explorations
	return testbed.OpenPostgres(ctx, testbed.PostgresOptions{BinDir: binDir, Settings: settings, Fast: true})
}

// WithDefaults fills in what is not set.
func (o Options) WithDefaults() Options {
	o.Case, o.Endpoint = cmp.Or(o.Case, Cases[0].Name), cmp.Or(o.Endpoint, contract.ServiceRoute)
	c, _ := FindCase(o.Case) // Validate refuses an unknown case
	if o.Requests == 0 {
		o.Requests = 2
		if c.beside && !c.Stales {
			o.Requests = 1
		}
	}
	if c.Name == WebhookCase.Name {
		o.Requests = 1 + len(WebhookActors)
	}
	if o.StaleAfter == 0 && c.Stales {
		o.StaleAfter = shortStaleAfter
	}
	if len(o.Together) > 0 {
		o.Requests, o.Keys = len(o.Together), cmp.Or(o.Keys, DifferentKeys)
	}
	if o.ownViews {
		testbed.GiveOwnViews(o.Target)
	}
	o.Deadline = cmp.Or(o.Deadline, LongestSchedule)
	o.OneProcess = o.OneProcess || o.Target.Start.Replicas == 1
	return o
}

// Validate refuses options that cannot be explored.
func (o Options) Validate() error {
	o = o.WithDefaults()
	c, err := FindCase(o.Case)
	if err != nil {
		return err
	}
	t := o.Target
	endpoint, found := t.Endpoint(o.Endpoint)
	switch {
	case !found:
		return fmt.Errorf("%s: endpoints: there is no %q", t.File(), o.Endpoint)
	case t.Running():
		return fmt.Errorf("%s: start: missing; a service is explored on a throwaway database, with processes that idemstorm starts: write start instead of url", t.File())
	case len(o.Together) > 0:
		if err := ValidateTogether(o); err != nil {
			return err
		}
	case len(t.Evidence.Counted) > 0 && slices.Contains(t.Evidence.Counted, t.Evidence.Sources()[0]):
		return fmt.Errorf("%s: evidence.executions: missing; the explorer reads the rows of each request from the database, such as SELECT id, idem_key AS key FROM orders", t.File())
	case o.Requests < 1 || o.Requests > 4:
		return fmt.Errorf("%d requests: between 1 and 4 can be explored", o.Requests)
	case c.Name == WebhookCase.Name && !t.AnnouncesCalls():
		return fmt.Errorf("%s: calls: no service has webhooks; the case %s delivers them", t.File(), c.Name)
	case c.Name == "mismatch" && !endpoint.Has(target.Other):
		return fmt.Errorf("%s: other_body: missing; the case mismatch needs the body of another request", t.File())
	case (c.Before != "" || c.Stales) && t.Evidence.Records == "":
		return fmt.Errorf("%s: evidence.records: missing; the case %s changes the stored keys", t.File(), c.Name)
	case c.Command != "" && !t.HasCommand(c.Command):
		return fmt.Errorf("%s: commands.%s: missing; the case %s runs it beside the requests", t.File(), c.Command, c.Name)
	}
	_, err = t.With(o.settings(), o.Variant)
	return errors.Join(err, o.settings().Validate())
}

func (o Options) settings() target.Settings {
	return target.Settings{StaleAfter: o.StaleAfter, Deadline: o.Deadline, Pool: 8, StorePool: 8, Isolation: o.Isolation, Strategy: o.Strategy}
}

// Actors is the number of concurrent actors. Explore more than two with a bound.
func (o Options) Actors() int {
	o = o.WithDefaults()
	if c, err := FindCase(o.Case); err == nil && c.beside {
		return o.Requests + 1
	}
	return o.Requests
}

// Preemptions is the usual bound for an exploration with these options. Two actors can be explored completely.
func (o Options) Preemptions() int {
	if o.Actors() <= 2 {
		return schedule.Unbounded
	}
	return 2
}

// WithCrashLimits returns the options with the limits that an exploration of crash points needs.
func (o Options) WithCrashLimits() Options {
	o.StaleAfter, o.Deadline = crashStaleAfter, crashDeadline
	return o
}

// Setup is the part of a schedule file from which a replay opens the same exploration. Workers get it as well.
func (o Options) Setup() map[string]string {
	out := map[string]string{"case": o.Case, "route": o.Endpoint, "requests": strconv.Itoa(o.Requests), "shared": strconv.FormatBool(o.OneProcess)}
	for name, value := range map[string]string{"together": strings.Join(o.Together, ","), "keys": string(o.Keys), "target": o.Target.PathArgument(), "variant": o.Variant, "strategy": o.Strategy, "isolation": o.Isolation} {
		if value != "" {
			out[name] = value
		}
	}
	if value := out["target"]; value != "" {
		out["target"] = o.Target.File()
	}
	if o.memory {
		out["memory"] = "true"
	}
	if testbed.HasOwnViews(o.Target) {
		out["views"] = "own"
	}
	return out
}

// FromSetup returns the options of the exploration that found a schedule. The caller loads the target.
func (o Options) FromSetup(setup map[string]string) Options {
	o.Case, o.Endpoint, o.Variant, o.Isolation, o.Strategy = setup["case"], setup["route"], setup["variant"], setup["isolation"], setup["strategy"]
	o.Requests, _ = strconv.Atoi(setup["requests"]) // 0, and so the default, if it is missing
	o.Keys = KeyUse(setup["keys"])
	if list := setup["together"]; list != "" {
		o.Together = strings.Split(list, ",")
	}
	o.OneProcess, o.memory = setup["shared"] == "true" || setup["replicas"] == "1", setup["memory"] == "true"
	o.ownViews = setup["views"] == "own"
	return o
}

// ForRivals returns the options for races of the main request with other requests.
func ForRivals(o Options) Options {
	o.afterTraffic, o.Together = true, []string{contract.ServiceRoute, contract.ServiceRoute}
	return o
}

// ValidateTogether checks the requests that run together.
func ValidateTogether(o Options) error {
	t := o.Target
	if len(o.Together) < 2 || len(o.Together) > 4 {
		return fmt.Errorf("%d requests together: name between 2 and 4 endpoints", len(o.Together))
	}
	for _, name := range o.Together {
		if _, found := t.Endpoint(name); !found {
			var names []string
			for _, e := range t.AllEndpoints() {
				names = append(names, e.Name())
			}
			return fmt.Errorf("%s: endpoints: there is no %q; there are: %s", t.File(), name, strings.Join(names, ", "))
		}
	}
	switch {
	case !slices.Contains(KeyUses, o.Keys):
		return fmt.Errorf("keys %q: write %s, %s or %s", o.Keys, KeyUses[0], KeyUses[1], KeyUses[2])
	case o.Keys == NoKeys && t.Key.In == target.KeyInPath:
		return fmt.Errorf("%s: key.in: the path has the key, so that no request can be sent without one", t.File())
	}
	return nil
}
