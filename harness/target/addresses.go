package target

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// ErrMisfit means that the target file does not describe the service correctly, so that the result of a run would be wrong.
var ErrMisfit = errors.New("the target file does not fit the service")

// AddressVariable is a variable that holds an address.
type AddressVariable = peer.Variable

// AddressVariables are the variables in which the service may find an address that is not the test's: those of the target
// file, of the environment, and of the env files in its folder.
func (t Target) AddressVariables() []AddressVariable {
	set := slices.Concat(
		[]string{t.Start.DatabaseEnv, t.Start.StoreEnv, t.Redis.Env, t.Redis.AddressEnv, t.MySQL.Env, t.Evidence.Provider.Env},
		[]string{"PGHOST", t.Mail.Env, t.Mail.HostEnv},
		slices.Collect(maps.Keys(t.Calls)), slices.Collect(maps.Keys(t.Stores)), slices.Collect(maps.Keys(t.Start.Env)),
	)
	inherited := func(assignments []string) map[string]string {
		values := map[string]string{}
		for _, assignment := range assignments {
			if name, value, _ := strings.Cut(assignment, "="); !slices.Contains(set, name) {
				values[name] = value
			}
		}
		return values
	}
	written := func(env map[string]string) map[string]string {
		env = maps.Clone(env)
		maps.DeleteFunc(env, func(_, value string) bool { return strings.Contains(value, "{{") })
		return env
	}
	list := peer.Read("start.env", written(t.Start.Env))
	for _, c := range t.Companions {
		list = append(list, peer.Read("the env of "+c.Name, written(c.Env))...)
	}
	list = slices.Concat(list, peer.Read("the environment", inherited(os.Environ())), peer.Read(t.EnvFile, inherited(t.envFileVariables())))
	for _, v := range peer.ReadFiles(t.WorkDir()) {
		v.Set = slices.Contains(set, v.Name)
		list = append(list, v)
	}
	return list
}

// OtherStores are the first variables of each name that hold the URL of a store, unless allow names them, or the
// file asks for a seal.
func (t Target) OtherStores() (list []AddressVariable) {
	if t.Running() || t.given == "" || t.WantsSeal() {
		return nil
	}
	for _, v := range t.AddressVariables() {
		listed := slices.ContainsFunc(list, func(other AddressVariable) bool { return other.Name == v.Name })
		if v.Kind != "" && !listed && !v.In(t.Allow) {
			list = append(list, v)
		}
	}
	return list
}

func (t Target) validateAllow() error {
	if len(t.Allow) > 0 && t.Running() {
		return errors.New("allow: the service runs already, and its connections are not watched; leave it out with url")
	}
	for i, entry := range t.Allow {
		if err := peer.CheckAllowed(entry); err != nil {
			return fmt.Errorf("allow[%d]: %w", i, err)
		}
	}
	return nil
}

// WantsSeal says whether the service is to run in the sealed network, where the machine allows that.
func (t Target) WantsSeal() bool {
	if t.Sealed != nil {
		return *t.Sealed
	}
	return !t.Running()
}

// CommandLines are the commands of the service that the file names.
func (t Target) CommandLines() [][]string {
	lines := [][]string{t.Start.Command, t.Schema.Command, t.Seed.Command, t.Reset.Command}
	for _, c := range t.Companions {
		lines = append(lines, c.Command)
	}
	for _, name := range slices.Sorted(maps.Keys(t.Commands)) {
		lines = append(lines, t.Commands[name])
	}
	return slices.DeleteFunc(lines, func(words []string) bool { return len(words) == 0 })
}

func (t Target) validateSeal() error {
	switch {
	case t.Running() && t.WantsSeal():
		return errors.New("sealed: the service runs already; leave it out, or write start instead of url")
	case t.Start.Port < 0 || t.Start.Port > math.MaxUint16:
		return fmt.Errorf("start.port: %d is no port; write the one that the server listens on, such as 3000", t.Start.Port)
	case !t.MayDownload() && !t.WantsSeal() && t.Sealed == nil:
		return errors.New("start.downloads: only the sealed network stops downloads; write sealed: true, or leave it out")
	}
	return nil
}

// launcher returns what starts a process that gets these addresses. They are the test's own.
func (a Addresses) launcher() launch.Launcher {
	for _, addr := range slices.AppendSeq([]string{a.Database, a.Store, a.Redis, a.MySQL, a.Provider}, maps.Values(a.Calls)) {
		if u, err := url.Parse(addr); err == nil && u.Host != "" {
			addr = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "5432")) // only --dsn may lack a port
		}
		a.Watch.Own(addr)
	}
	if a.Launcher == nil {
		return launch.Command{Watch: a.Watch}
	}
	return a.Launcher
}
