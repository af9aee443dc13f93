package target

import (
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/sandbox/trust"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// hostAndPort is a name under calls that is no variable.
var hostAndPort = regexp.MustCompile(`^([\w-]+(\.[\w-]+)+\.?(:\d{1,5})?|([\w-]+|\[[0-9A-Fa-f:]+\]):\d{1,5})$`)

// IsHost reports whether a name under calls is a host that the service dials, and not a variable that it reads.
func IsHost(name string) bool { return hostAndPort.MatchString(name) }

// ServiceAt returns the name under calls of what answers at a host, which is written as by httpwire.HostName. A name
// without a port stands for all ports. Stripe's hosts always have one; for others it may be "".
func (t Target) ServiceAt(host string) string {
	name := host
	if withoutPort, _, err := net.SplitHostPort(host); err == nil {
		name = withoutPort
	}
	declared := slices.Sorted(maps.Keys(t.Calls))
	for _, fits := range []func(string) bool{
		func(service string) bool { return IsHost(service) && httpwire.HostName(service) == host },
		func(service string) bool { return IsHost(service) && strings.EqualFold(service, name) },
		func(service string) bool { return stripe.Serves(name) && strings.EqualFold(service, stripe.Host) },
		func(service string) bool { return stripe.Serves(name) && t.Calls[service].Simulate != "" },
	} {
		if i := slices.IndexFunc(declared, fits); i >= 0 {
			return declared[i]
		}
	}
	if stripe.Serves(name) {
		return stripe.Host
	}
	return ""
}

// UndeclaredStripe returns what answers at Stripe's hosts in a sealed testbed, if the file does not say that.
func (t Target) UndeclaredStripe() (c Call, needed bool) {
	_, declared := t.Calls[t.ServiceAt(stripe.Host)]
	return Call{Simulate: "stripe", CustomerPays: new(t.Webhook.Sender == "stripe")}, t.WantsSeal() && !declared
}

// NoteCalls is for the harness itself. It takes the calls of some executions, such as "POST /pay at bank.example".
// An operation with several payments keeps Stripe undeclared: the default of once would accuse it.
func (t Target) NoteCalls(executions [][]string) {
	writes, others := false, false
	for _, calls := range executions {
		payments := 0
		for _, call := range calls {
			request, atStripe := strings.CutSuffix(call, " at "+stripe.Host)
			if writes = writes || atStripe; atStripe && slices.Contains(stripe.Creations(), request) {
				payments++
			} else if atStripe {
				others = true
			}
		}
		if payments > 1 {
			return
		}
	}
	if _, needed := t.UndeclaredStripe(); needed && writes && t.learned != nil {
		t.learned.otherCalls.CompareAndSwap(false, others)
		t.learned.stripe.Store(true)
		habit.Of(t).Found.Announce()
	}
}

// FoundProvider is a simulated provider that the operation writes to, with what the field calls lacks for it in YAML.
// Without that entry, no scenario makes the provider fail. Both are "" for none.
func (t Target) FoundProvider() (title, entry string) {
	if _, needed := t.UndeclaredStripe(); !needed || t.learned == nil || !t.learned.stripe.Load() {
		return "", ""
	}
	return "Stripe", "{" + stripe.Host + ": {simulate: stripe}}"
}

// undeclaredPayments are the calls to that Stripe which are known to be work.
func (t Target) undeclaredPayments() (kinds []string) {
	if _, needed := t.UndeclaredStripe(); needed {
		for _, request := range slices.Concat(stripe.Creations(), stripe.Payments()) {
			kinds = append(kinds, request+" at "+stripe.Host)
		}
	}
	return kinds
}

// validateCallName checks a name under calls.
func (t Target) validateCallName(name string) error {
	switch {
	case variableName.MatchString(name):
	case !IsHost(name):
		return fmt.Errorf("calls.%s: the name is no environment variable and no host; write the variable in which the service "+
			"reads the URL, such as PAYMENT_URL, or a host without scheme and path, such as bank.example or localhost:4010", name)
	case !t.WantsSeal():
		return fmt.Errorf("calls.%s: only a sealed network answers at a host; write sealed: true, or the variable that holds the URL", name)
	case t.ServiceAt(httpwire.HostName(name)) != name:
		return fmt.Errorf("calls.%s: %s is the same host; keep one of them", name, t.ServiceAt(httpwire.HostName(name)))
	}
	return nil
}

// Trusting is for the harness itself. It says where the service may keep its files of authorities.
func (t Target) Trusting() trust.Service {
	env := map[string]string{}
	for _, assignment := range slices.Concat(os.Environ(), t.envFileVariables()) {
		name, value, _ := strings.Cut(assignment, "=")
		env[name] = value
	}
	maps.Copy(env, t.Start.Env)
	s := trust.Service{Getenv: func(name string) string { return env[name] }}
	s.Dir, _ = filepath.Abs(t.WorkDir()) // without a current directory, nothing starts
	for _, path := range t.CAFiles {
		s.Named = append(s.Named, t.path(path))
	}
	for _, words := range t.CommandLines() {
		s.Programs = append(s.Programs, words[0])
	}
	return s
}

func (t Target) validateCAFiles() error {
	for i, path := range t.CAFiles {
		if _, err := os.Stat(t.path(path)); err != nil {
			return fileError(fmt.Sprintf("ca_files[%d]", i), err)
		}
	}
	return nil
}
