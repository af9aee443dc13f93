package trials

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// List is a file with services for which the right verdict is known.
type List struct {
	Version  int       `yaml:"version,omitempty"` // version of the file format; default 1
	About    string    `yaml:"about"`             // Markdown that begins the page of zoo record
	Services []Service `yaml:"services"`
}

// Service is a right service, or one with a known fault. Each scenario and each exploration is a trial of its own, and must find the fault.
type Service struct {
	Name        string            `yaml:"name"`         // default: the name of the target file and the values of env
	Target      string            `yaml:"target"`       // target file; a relative path starts in the directory of the list
	Env         map[string]string `yaml:"env"`          // added to the environment of the service
	Scenario    any               `yaml:"scenario"`     // scenario to run, or a list of scenarios
	Explore     bool              `yaml:"explore"`      // runs two identical requests in every order of their SQL statements
	CrashPoints any               `yaml:"crash_points"` // true injects every failure at every SQL statement of one request; a list, such as [kill-server], only those
	Expect      string            `yaml:"expect"`       // invariant that must be violated; without it the service is right, and none may be violated
	Because     string            `yaml:"because"`      // what is wrong with the service, in one sentence

	target    target.Target
	given     string // path of the target file, from the working directory
	scenarios []scenarios.Scenario
	crashes   bool     // CrashPoints is not false
	faults    []string // of CrashPoints; default all
}

// ListVersion is the newest version of the file format that this program reads.
const ListVersion = 1

var nameForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// LoadList reads a list and the target files that it names. Errors have the form "name:line:column: field: what is wrong; what to write".
func LoadList(file string) (List, error) {
	data, err := specfile.Read(file)
	if err != nil {
		return List{}, fmt.Errorf("read the list of services: %w", err)
	}
	var l List
	if err := specfile.Refuse(file, data, ListVersion); err != nil {
		return List{}, err
	}
	if err := specfile.Decode(file, data, &l); err != nil {
		return List{}, err
	}
	if len(l.Services) == 0 {
		return List{}, specfile.Place(file, data, errors.New("services: missing; write a list such as [{target: orders.yaml, scenario: race}]"))
	}
	seen := map[string]int{}
	for i := range l.Services {
		s := &l.Services[i]
		err := s.load(filepath.Dir(file))
		if first, known := seen[s.Name]; err == nil && known {
			err = fmt.Errorf("name: services[%d] is called %s too; write another name", first, s.Name)
		}
		if err != nil {
			return List{}, specfile.Place(file, data, fmt.Errorf("services[%d].%w", i, err))
		}
		seen[s.Name] = i
	}
	return l, nil
}

// load validates a service and loads what it names. An error begins with the field.
func (s *Service) load(dir string) (err error) {
	if s.Target == "" {
		return errors.New("target: missing; write the path of a target file, such as orders.yaml")
	}
	if s.given = s.Target; !filepath.IsAbs(s.Target) {
		s.given = filepath.Join(dir, s.Target)
	}
	s.target, err = target.Load(s.given)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("target: there is no file %s; write the path of a target file, from the directory of this list", s.given)
	case err != nil:
		return fmt.Errorf("target: %w", err)
	case s.target.Running():
		return fmt.Errorf("target: %s describes a service that runs already; write start instead of url there, so that idemstorm starts it", s.given)
	}
	if s.target, err = s.target.WithEnv(s.Env); err != nil {
		return errors.New(strings.TrimPrefix(err.Error(), "start."))
	}

	if s.Name == "" {
		words := []string{strings.TrimSuffix(filepath.Base(s.Target), filepath.Ext(s.Target))}
		for _, name := range slices.Sorted(maps.Keys(s.Env)) {
			words = append(words, s.Env[name])
		}
		s.Name = strings.Join(words, "-")
	}
	if !nameForm.MatchString(s.Name) {
		return fmt.Errorf("name: %q has more than letters, digits, dots and hyphens; write a name such as check-then-insert", s.Name)
	}
	if s.Expect != "" && !invariant.Known(s.Expect) {
		return fmt.Errorf("expect: %q is no invariant; write one of %s", s.Expect, strings.Join(invariant.AllIDs(), ", "))
	}

	names, ok := texts(s.Scenario)
	if !ok {
		return fmt.Errorf("scenario: %v is neither a name nor a list; write a scenario such as race", s.Scenario)
	}
	if s.crashes, ok = s.CrashPoints.(bool); !ok && s.CrashPoints != nil {
		s.crashes = true
		if s.faults, ok = texts(s.CrashPoints); !ok || len(s.faults) == 0 {
			return fmt.Errorf("crash_points: %v is neither true nor a list; write true, or failures such as [kill-server]", s.CrashPoints)
		}
	}
	if err := (crashes.Options{Faults: s.faults}).Validate(); err != nil {
		return fmt.Errorf("crash_points: %w", err)
	}
	if len(names) == 0 && !s.Explore && !s.crashes {
		return errors.New("scenario: missing; write a scenario such as race, or explore: true")
	}
	for _, name := range names {
		if filepath.Ext(name) != "" && !filepath.IsAbs(name) { // a scenario file
			name = filepath.Join(dir, name)
		}
		scenario, err := scenarios.Find(name)
		if err == nil {
			err = scenario.CheckTarget(s.target)
		}
		if err != nil {
			return fmt.Errorf("scenario: %w", err)
		}
		s.scenarios = append(s.scenarios, scenario)
	}
	return nil
}

// texts returns the texts of a field that takes one or a list of them.
func texts(field any) (out []string, ok bool) {
	switch given := field.(type) {
	case nil:
		return nil, true
	case string:
		return []string{given}, true
	case []any:
		for _, text := range given {
			out = append(out, fmt.Sprint(text))
		}
		return out, true
	}
	return nil, false
}

// Trials returns the trials of the named services, or of all, each several times with other seeds.
func (l List) Trials(names []string, runs int, seed uint64) (out []Trial, err error) {
	var known []string
	for _, s := range l.Services {
		known = append(known, s.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("the list has no service %q; there are: %s", name, strings.Join(known, ", "))
		}
	}
	for run := range max(1, runs) {
		for _, s := range l.Services {
			if len(names) > 0 && !slices.Contains(names, s.Name) {
				continue
			}
			trial := Trial{Name: s.Name, Target: s.target, Invariant: s.Expect, Because: s.Because, Seed: seed + uint64(run)}
			for _, scenario := range s.scenarios {
				trial.Scenario = scenario
				trial.Again = s.command("run", scenario.Name, "--seed", strconv.FormatUint(trial.Seed, 10))
				out = append(out, trial)
			}
			trial.Scenario = scenarios.Scenario{}
			if s.Explore {
				trial.How, trial.Again = Orders, s.command("explore")
				out = append(out, trial)
			}
			if s.crashes {
				words := []string{"explore", "--crash-points"}
				if len(s.faults) > 0 {
					words = append(words, "--fault", strings.Join(s.faults, ","))
				}
				trial.How, trial.Faults, trial.Again = CrashPoints, s.faults, s.command(words...)
				out = append(out, trial)
			}
		}
	}
	return out, nil
}

// command is the shell command that runs idemstorm on the service alone.
func (s Service) command(words ...string) string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		out = append(out, name+"="+shellescape.Quote(s.Env[name]))
	}
	return strings.Join(append(append(append(out, "idemstorm"), words...), "--target", shellescape.Quote(s.given)), " ")
}
