package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Limits that keep a mistyped scenario from taking the machine down.
const (
	maxOperations = 20_000_000
	maxClients    = 10_000
	maxGroup      = 10_000 // operations released at one instant, each on a connection of its own
	maxUsers      = 1_000_000
)

var (
	nameForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
	cashForm = regexp.MustCompile(`^[0-9]{1,15}(\.[0-9]{1,2})?$`)
)

// Validate refuses a spec that cannot be planned. The error names the field: "phases[1].hot: 1.4 is not between 0 and 1".
func (s Spec) Validate() error {
	if err := s.Fixture.validate(); err != nil {
		return fmt.Errorf("fixture.%w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Retries)) {
		if err := s.Retries[name].validate(); err != nil {
			return fmt.Errorf("retries.%s.%w", name, err)
		}
	}
	if len(s.Phases) == 0 {
		return fmt.Errorf("phases: there is none")
	}
	seen := map[string]bool{}
	for i, ph := range s.Phases {
		err := ph.complete().validate(s.Retries)
		if err == nil && seen[ph.Name] {
			err = fmt.Errorf("name: %q is already taken by another phase", ph.Name)
		}
		if err == nil && ph.LeadIn {
			err = must(i < s.leadIns() && i < len(s.Phases)-1 && ph.At == 0, "lead_in: such a phase has no at, and stands before all other phases, of which there must be one")
		}
		if shape, _ := findShape(ph.Shape); err == nil && shape.follows {
			err = must(seen[ph.Of], "of: %q is no phase before this one", ph.Of)
		}
		if err != nil {
			return fmt.Errorf("phases[%d].%w", i, err)
		}
		seen[ph.Name] = true
	}
	return nil
}

// Starts are the planned starts of the phases that have one, by name.
func (s Spec) Starts() map[string]time.Duration {
	starts := map[string]time.Duration{}
	for _, ph := range s.Phases {
		if ph.At > 0 {
			starts[ph.Name] = ph.At.Std()
		}
	}
	return starts
}

func (f Fixture) validate() error {
	return first(
		within("users", f.Users, 0, maxUsers),
		within("positions", f.Positions, 0, maxUsers),
		must(f.Cash == "" || cashForm.MatchString(f.Cash), "cash: %q is not an amount such as 1000000.00", f.Cash),
	)
}

func (r Retry) validate() error {
	return first(
		within("attempts", r.Attempts, 1, 1000),
		oneOf("backoff", r.Backoff, "", Fixed, Exponential),
		within("base", r.Base, 0, Duration(time.Hour)),
		within("cap", r.Cap, 0, Duration(time.Hour)),
		must(r.Cap == 0 || r.Cap >= r.Base, "cap: %v is less than base, %v", r.Cap, r.Base),
	)
}

// complete fills in the defaults.
func (p Phase) complete() Phase {
	if len(p.Mix) == 0 {
		p.Mix = map[string]int{contract.ServiceRoute: 1}
	}
	p.Loop, p.Arrivals = cmp.Or(p.Loop, Closed), cmp.Or(p.Arrivals, Constant)
	p.Clients, p.Duplicates = cmp.Or(p.Clients, 1), cmp.Or(p.Duplicates, 1)
	p.Deadline = cmp.Or(p.Deadline, Duration(5*time.Second))
	p.Hold = cmp.Or(p.Hold, p.Deadline/10)
	p.Bound = cmp.Or(p.Bound, p.For+Duration(time.Minute))
	return p
}

func (p Phase) validate(retries map[string]Retry) error {
	_, known := retries[p.Retry]
	err := first(
		must(nameForm.MatchString(p.Name), "name: %q is not a name of letters, digits, dots and hyphens, at most 64", p.Name),
		oneOf("loop", p.Loop, Closed, Open),
		oneOf("arrivals", p.Arrivals, Constant, Poisson),
		within("clients", p.Clients, 1, maxClients),
		within("keys", p.Keys, 0, maxOperations),
		within("duplicates", p.Duplicates, 1, maxOperations),
		within("at", p.At, 0, Duration(time.Hour)),
		within("replica", p.Replica, 0, 16),
		within("rate", p.Rate, 0, 1e6),
		within("ramp_to", p.RampTo, 0, 1e6),
		must(p.RampTo == 0 || p.Loop == Open, "ramp_to: a ramp needs loop: open, with rate and for"),
		within("hot", p.Hot, 0, 1),
		within("refused", p.Refused, 0, 1),
		within("impatient", p.Impatient, 0, 1),
		within("for", p.For, 0, Duration(24*time.Hour)),
		within("bound", p.Bound, Duration(time.Millisecond), Duration(48*time.Hour)),
		within("deadline", p.Deadline, Duration(time.Millisecond), Duration(time.Hour)),
		within("hold", p.Hold, 0, p.Deadline),
		oneOf("stall", p.Stall, "", history.StallPause, history.StallKill),
		within("give_up", p.GiveUp, 0, p.Deadline),
		must(p.Impatient == 0 || p.GiveUp > 0, "give_up: it is missing, and impatient is not 0"),
		must(p.Retry == "" || known, "retry: %q is not among the retries", p.Retry),
	)
	if err != nil {
		return err
	}
	total := 0
	for _, id := range slices.Sorted(maps.Keys(p.Mix)) {
		if !nameForm.MatchString(id) {
			return fmt.Errorf("mix: %q is not the name of an endpoint", id)
		}
		if w := p.Mix[id]; w < 0 || w > 1_000_000 {
			return fmt.Errorf("mix.%s: %d is not between 0 and 1000000", id, w)
		}
		total += p.Mix[id]
	}
	if total == 0 {
		return errors.New("mix: no weight is above 0")
	}

	shape, found := findShape(p.Shape)
	operations := float64(p.Keys) * float64(p.Duplicates)
	switch {
	case !found:
		var names []string
		for _, s := range Shapes {
			names = append(names, s.Name)
		}
		return fmt.Errorf("shape: %q is none of %s", p.Shape, strings.Join(names, ", "))
	case p.Loop == Open:
		operations = Arrived(p)
		err = first(
			must(shape.Open, "loop: shape %s is for a closed loop only", p.Shape),
			must(p.Rate > 0, "rate: an open loop needs one above 0"),
			must(p.For > 0, "for: an open loop needs a length"),
		)
	default:
		err = first(
			must(p.Keys > 0 || shape.follows, "keys: shape %s needs at least 1 in a closed loop", p.Shape),
			must(!shape.Groups || p.Duplicates <= maxGroup, "duplicates: %d at one instant are more than %d", p.Duplicates, maxGroup),
		)
	}
	return first(
		err,
		p.Manners.validate(p.Deadline),
		must(shape.manners || p.Manners.sum() == 0, "manners.cut_body: manners are not possible with shape %s", p.Shape),
		must(p.Every == 0 || shape.follows && p.Every > 0, "every: %d; it is a positive number, for shape again", p.Every),
		must(operations <= maxOperations, "keys: the phase comes to %.0f operations, more than %d", operations, maxOperations),
	)
}

// first returns the first error that is not nil.
func first(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func must(ok bool, format string, args ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, args...)
}

func within[T int | float64 | Duration](field string, v, lo, hi T) error {
	ok := v >= lo && v <= hi && !math.IsNaN(float64(v))
	return must(ok, "%s: %v is not between %v and %v", field, v, lo, hi)
}

func oneOf[T ~string](field string, v T, known ...T) error {
	return must(slices.Contains(known, v), "%s: %q is none of %q", field, v, known)
}
