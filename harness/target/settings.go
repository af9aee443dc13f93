package target

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// Settings are the part "subject" of a scenario: how the scenario wants the server to run. What the target file has no option for stays as it is.
type Settings struct {
	Replicas     int           `yaml:"replicas"`      // server processes; default 2
	StaleAfter   time.Duration `yaml:"stale_after"`   // age at which an unfinished claim counts as abandoned; default 30s
	Deadline     time.Duration `yaml:"deadline"`      // the server's limit for one request; default 2s
	HandlerDelay time.Duration `yaml:"handler_delay"` // pause between claim and business transaction
	Pool         int           `yaml:"pool"`          // database connections of the handlers; default 16
	StorePool    int           `yaml:"store_pool"`    // database connections for the keys; default 16
	Isolation    string        `yaml:"isolation"`     // of business transactions; default "read committed"
	Strategy     string        `yaml:"strategy"`      // how the bundled server claims keys; default "insert-first"
	Standby      string        `yaml:"standby"`       // of the database: asynchronous or synchronous; default none
	Redis        bool          `yaml:"redis"`         // start a Redis server without persistence
	PgBouncer    bool          `yaml:"pgbouncer"`     // put PgBouncer in transaction mode in front of the database

	TTL map[string]time.Duration `yaml:"ttl"` // lifetime of keys by endpoint; default: what the contract says
}

// optionNames are the settings that a target file can have arguments for.
var optionNames = []string{"stale_after", "deadline", "handler_delay", "pool", "store_pool", "isolation", "strategy", "ttl", "variant"}

// WithDefaults fills in what is not set.
func (s Settings) WithDefaults() Settings {
	s.Replicas = cmp.Or(s.Replicas, 2)
	s.StaleAfter = cmp.Or(s.StaleAfter, 30*time.Second)
	s.Deadline = cmp.Or(s.Deadline, 2*time.Second)
	s.Pool, s.StorePool = cmp.Or(s.Pool, 16), cmp.Or(s.StorePool, 16)
	if strategy, _ := contract.FindStrategy(s.Strategy); strategy.Redis {
		s.Redis = true
	}
	return s
}

// Validate refuses settings that no server can be started with. The error begins with the field.
func (s Settings) Validate() error {
	switch {
	case s.Replicas < 0 || s.Replicas > 16:
		return fmt.Errorf("subject.replicas: %d is not between 1 and 16", s.Replicas)
	case s.StaleAfter < 0, s.Deadline < 0, s.HandlerDelay < 0:
		return fmt.Errorf("subject: a duration is negative: stale_after %v, deadline %v, handler_delay %v", s.StaleAfter, s.Deadline, s.HandlerDelay)
	case s.Pool < 0 || s.Pool > 200 || s.StorePool < 0 || s.StorePool > 200:
		return fmt.Errorf("subject: pool %d and store_pool %d must be between 1 and 200", s.Pool, s.StorePool)
	case s.PgBouncer && s.Isolation != "":
		return fmt.Errorf("subject.isolation: %q is a session's default, and pgbouncer keeps no session for a client; leave one of the two out", s.Isolation)
	case !slices.Contains([]string{"", "asynchronous", "synchronous"}, s.Standby):
		return fmt.Errorf("subject.standby: %q is neither asynchronous nor synchronous", s.Standby)
	case !slices.Contains([]string{"", "read committed", "repeatable read", "serializable"}, s.Isolation):
		return fmt.Errorf("subject.isolation: %q is none of read committed, repeatable read, serializable", s.Isolation)
	}
	if _, known := contract.FindStrategy(s.Strategy); !known {
		return fmt.Errorf("subject.strategy: %q is none of %s", s.Strategy, strings.Join(contract.StrategyNames(), ", "))
	}
	for _, id := range slices.Sorted(maps.Keys(s.TTL)) {
		if ttl := s.TTL[id]; ttl <= 0 || ttl > contract.MaxTTL {
			return fmt.Errorf("subject.ttl.%s: %v is not between 0 and %v", id, ttl, contract.MaxTTL)
		}
	}
	return nil
}

// Connections is how many database connections all server processes together may open.
func (s Settings) Connections() int {
	s = s.WithDefaults()
	return s.Replicas * (s.Pool + s.StorePool)
}

// With returns the target with the settings of a scenario. variant names a broken version of the server; "" is the server itself.
func (t Target) With(s Settings, variant string) (Target, error) {
	for _, option := range []struct{ name, value string }{{"variant", variant}, {"strategy", s.Strategy}} {
		if option.value != "" && t.Start.Options[option.name] == nil {
			return t, fmt.Errorf("%s: start.options.%s: missing, so there is no %s %s", t.given, option.name, option.name, option.value)
		}
	}
	for id := range s.TTL {
		if e, found := t.Endpoint(id); !found || e.NoKey {
			return t, fmt.Errorf("subject.ttl: %q is no endpoint of %s that keeps keys", id, t.given)
		}
	}
	s = s.WithDefaults()
	if t.Start.Replicas == 0 {
		t.Start.Replicas = s.Replicas
	}
	t.settings, t.variant = s, variant
	return t, nil
}

// WithEnv returns the target with more environment variables for its processes. They replace those of the target file.
// It is another target, with another digest.
func (t Target) WithEnv(env map[string]string) (Target, error) {
	all := map[string]string{}
	maps.Copy(all, t.Start.Env)
	maps.Copy(all, env)
	t.Start.Env, t.digest = all, fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s %q", t.digest, env)))
	return t, t.validateStart()
}

// settingArgs returns the command line arguments for the settings of the scenario.
func (t Target) settingArgs() (words []string) {
	s := t.settings
	duration := func(d time.Duration) string {
		if d == 0 {
			return ""
		}
		return d.String()
	}
	number := func(n int) string {
		if n == 0 {
			return ""
		}
		return strconv.Itoa(n)
	}
	for _, option := range []struct{ name, value string }{
		{"stale_after", duration(s.StaleAfter)},
		{"deadline", duration(s.Deadline)},
		{"handler_delay", duration(s.HandlerDelay)},
		{"pool", number(s.Pool)},
		{"store_pool", number(s.StorePool)},
		{"isolation", s.Isolation},
		{"strategy", s.Strategy},
		{"variant", t.variant},
	} {
		if option.value != "" {
			words = append(words, fillSetting(t.Start.Options[option.name], option.value)...)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.TTL)) {
		if e, found := t.Endpoint(id); found {
			words = append(words, fillSetting(t.Start.Options["ttl"], e.Scope+"="+s.TTL[id].String())...)
		}
	}
	return words
}

func fillSetting(words []string, value string) (out []string) {
	for _, word := range words {
		out = append(out, strings.ReplaceAll(word, "{{value}}", value))
	}
	return out
}

// Settings are those of the scenario; see With.
func (t Target) Settings() Settings { return t.settings }

// unlogged finds tables that PostgreSQL empties after a crash.
var unlogged = regexp.MustCompile(`(?i)\bunlogged\b`)

// MayLoseTables says whether the schema has such tables. A migration command is not read.
func (t Target) MayLoseTables() bool { return t.schemaHas(unlogged) }

// HasSchema says whether the tables exist before the first server process starts.
func (t Target) HasSchema() bool {
	return t.Schema.File != "" || t.Schema.SQL != "" || len(t.Schema.Command) > 0 || t.Record != "" && t.route != "" // its state has the tables
}
