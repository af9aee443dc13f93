package target

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Companion is a process that the service needs beside its servers, such as a queue worker or another service of yours. It has the environment of the servers.
type Companion struct {
	Name     string            `yaml:"name"` // of its log
	Command  []string          `yaml:"command"`
	Dir      string            `yaml:"dir"`      // in which the command runs, relative to start.dir; default start.dir
	Env      map[string]string `yaml:"env"`      // added to start.env
	Ready    string            `yaml:"ready"`    // path that answers 2xx, tcp for an open port, or none; default none
	Replicas int               `yaml:"replicas"` // number of processes; default 1, or 2 with every. With found, idemstorm test tries 2, and asks before that fails the service
	Every    string            `yaml:"every"`    // runs a command that ends, such as a cron job, again after this pause
	Compose  string            `yaml:"compose"`  // service of the Compose file whose variables it gets; default: start.compose
	Found    bool              `yaml:"found"`    // the command is from a file of the project, so it runs only on a copy of the user's files
	Broken   bool              `yaml:"broken"`   // it has ended at its start, so it is not run, and nothing passes
	Absent   bool              `yaml:"absent"`   // its program is missing, so it is not run, and idemstorm test asks about its work
}

// setBrokenAside leaves the companions that run.
func (t *Target) setBrokenAside() {
	all := t.Companions
	t.Companions = nil
	for _, c := range all {
		switch {
		case c.Broken:
			t.broken = append(slices.Clip(t.broken), c.Name)
		case c.Absent:
			t.absent = append(slices.Clip(t.absent), c.Name)
		default:
			t.Companions = append(t.Companions, c)
		}
	}
}

// BrokenCompanions names those that the service may need, and that do not run.
func BrokenCompanions(t Target) []string { return t.broken }

// AbsentWorkers names the workers of the project that do not run because their programs are missing.
func AbsentWorkers(t Target) []string { return t.absent }

// Processes is the number of processes. A scheduled command runs twice: on two machines, or before its last run has ended.
func (c Companion) Processes() int {
	if c.Replicas == 0 && c.Every != "" {
		return 2
	}
	return max(1, c.Replicas)
}

// repeatScript runs its other arguments again and again, with a pause of $0 seconds. It ends if they cannot be run.
const repeatScript = `while :; do "$@"; s=$?; case $s in 126|127) exit $s;; esac; sleep "$0"; done`

// notReady as Companion.Ready does not wait for the process.
const notReady = launch.ReadyAtOnce

var companionName = regexp.MustCompile(`^[a-z][a-z0-9_-]*$`)

// Companion makes the n-th process of a companion, from 1. dir takes its log.
func (t Target) Companion(c Companion, n int, a Addresses, dir string) *Replica {
	if pause, err := time.ParseDuration(c.Every); err == nil {
		c.Command = append([]string{"sh", "-c", repeatScript, fmt.Sprintf("%.3f", pause.Seconds())}, c.Command...)
	}
	if c.Found && c.Compose == "" {
		t = t.forFound()
	}
	return t.process("companions."+c.Name, c, n, a, dir)
}

// forFound is the target for a command that was found in the project. The user could not write variables before it, so
// it gets those that the start command sets with env.
func (t Target) forFound() Target {
	env := map[string]string{}
	maps.Copy(env, t.Start.Env)
	maps.Copy(env, project.SetBy(t.Start.Command))
	t.Start.Env = env
	return t
}

// process makes a process beside the servers. field describes it in the file.
func (t Target) process(field string, c Companion, n int, a Addresses, dir string) *Replica {
	env := maps.Clone(t.Start.Env)
	if env == nil {
		env = map[string]string{}
	}
	maps.Copy(env, c.Env)
	t.Start.Compose, t.outsideSeal = cmp.Or(c.Compose, t.Start.Compose), strings.HasPrefix(field, "stores.")
	t.Start.Command, t.Start.Env, t.Start.Ready, t.Start.Options = c.Command, env, cmp.Or(c.Ready, notReady), nil
	if filepath.IsAbs(c.Dir) {
		t.Start.Dir = c.Dir
	} else if c.Dir != "" {
		t.Start.Dir = filepath.Join(t.Start.Dir, c.Dir)
	}
	who := seal.Process{Role: seal.Companion, Name: c.Name, Number: n}
	if strings.HasPrefix(field, "stores.") {
		who.Role = seal.Store
	}
	return t.newReplica(who, field, a, filepath.Join(dir, fmt.Sprintf("%s-%d.log", c.Name, n)))
}

func (t Target) validateCompanions() error {
	if len(t.Companions) > 0 && t.Running() {
		return errors.New("companions: the service runs already, with all its processes; leave them out, or write start instead of url")
	}
	names := []string{"server", "redis", "pgbouncer"} // of other logs
	for i, c := range t.Companions {
		field := fmt.Sprintf("companions[%d].", i)
		switch {
		case !companionName.MatchString(c.Name):
			return fmt.Errorf("%sname: %q cannot name a log; write one such as worker", field, c.Name)
		case slices.Contains(names, c.Name):
			return fmt.Errorf("%sname: %q is taken; write another one", field, c.Name)
		case len(c.Command) == 0 || c.Command[0] == "":
			return fmt.Errorf("%scommand: missing; write the program and its arguments, such as [node, worker.js]", field)
		case c.Ready != "" && c.Ready != notReady && c.Ready != "tcp" && !strings.HasPrefix(c.Ready, "/"):
			return fmt.Errorf("%sready: %q is unknown; write a path that answers 2xx, such as /healthz, or tcp, or none", field, c.Ready)
		case c.Replicas < 0 || c.Replicas > 16:
			return fmt.Errorf("%sreplicas: %d is not between 1 and 16; write a number of processes such as 1", field, c.Replicas)
		}
		if pause, err := time.ParseDuration(c.Every); c.Every != "" && (err != nil || pause <= 0) {
			return fmt.Errorf("%severy: %q is no time; write the pause between two runs, such as 500ms", field, c.Every)
		}
		names = append(names, c.Name)
		for n, word := range c.Command {
			if err := knownAddresses(word, addressFields); err != nil {
				return fmt.Errorf("%scommand[%d]: %w", field, n, err)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(c.Env)) {
			if !variableName.MatchString(name) {
				return fmt.Errorf("%senv: %q is no name of a variable; write one such as LOG_LEVEL", field, name)
			}
			if err := knownAddresses(c.Env[name], addressFields); err != nil {
				return fmt.Errorf("%senv.%s: %w", field, name, err)
			}
		}
	}
	return nil
}
