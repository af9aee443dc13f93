package dialled

import (
	"cmp"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Suite chooses the variables of a recorded command without a seal. Unlike the service, it may load any env file of the
// project, and it calls the server.
type Suite struct {
	target  target.Target
	views   []*Redirector   // that of the service, and then one for each env file
	inFiles map[string]bool // the names that an env file sets
}

// Suite reads the env files.
func (r *Redirector) Suite() *Suite {
	usual := *r
	usual.forSuite = true
	s := &Suite{target: r.target, views: []*Redirector{&usual}, inFiles: map[string]bool{}}
	for _, file := range r.project.EnvFiles() {
		view := usual
		view.Directory = newDirectory(r.project.Loading(file), r.drivers, r.onlyClient)
		s.views = append(s.views, &view)
		for name := range file.Values {
			s.inFiles[name] = true
		}
	}
	return s
}

// Redirects is Redirector.Redirects for all files. The last one for a variable counts, which is that of the service.
func (s *Suite) Redirects(written map[string]string, set map[string]bool) (list []Redirect) {
	for i, view := range slices.Backward(s.views) {
		for _, one := range view.Redirects(written, set) {
			one.Other = i > 0
			list = append(list, one)
		}
	}
	return list
}

// UsualPort is the one on which the developer runs the server; 0 if the project does not tell.
func (s *Suite) UsualPort() int {
	return cmp.Or(s.ownPorts()...)
}

func (s *Suite) ownPorts() []int {
	ports := []int{s.target.Start.Port}
	for _, view := range s.views {
		ports = append(ports, portIn(view.project.Lookup(s.target.Start.PortEnv)))
	}
	return slices.DeleteFunc(ports, func(port int) bool { return port == 0 })
}

// portIn is 0 for a text that is no port.
func portIn(text string) int {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int(port)
}

var localInCommand = regexp.MustCompile(`(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\]):(\d+)`)

// ServerPorts are those of this machine at which the project or the command expects a server that is no store.
func (s *Suite) ServerPorts() []int {
	ports := s.ownPorts()
	for _, m := range localInCommand.FindAllStringSubmatch(s.target.Record, -1) {
		ports = append(ports, portIn(m[1]))
	}
	for _, service := range s.views[0].project.Services {
		for _, mapped := range service.Ports {
			if service.Own {
				ports = append(ports, mapped.Published)
			}
		}
	}
	for _, v := range s.serverVariables() {
		ports = append(ports, v.port)
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// ToServer returns the variables that lead to a port of this machine in place of the developer's server. A port without
// a host may be one on which the suite listens itself. So it stays, unless it is the server's or is in use.
func (s *Suite) ToServer(port int, inUse func(port int) bool) map[string]string {
	env, own := map[string]string{}, s.ownPorts()
	for _, v := range slices.Backward(s.serverVariables()) {
		switch {
		case v.Addr == "":
			if slices.Contains(own, v.port) || inUse(v.port) {
				env[v.Name] = strconv.Itoa(port)
			}
		case v.port == port && v.Scheme == "http": // the service may compare it with its own, as an origin
			env[v.Name] = v.Value
		default:
			maps.Copy(env, v.To(loopback.Addr(port)))
		}
	}
	return env
}

// serverVariable leads to a port of this machine at which no store is known. It has no Addr if it holds only the port.
type serverVariable struct {
	Redirect
	port int
}

func (s *Suite) serverVariables() (list []serverVariable) {
	for _, view := range s.views {
		values, _ := view.variables(nil)
		kept := view.kept(s.target)
		for _, name := range slices.Sorted(maps.Keys(s.inFiles)) {
			v := localServer(name, values)
			addr := net.JoinHostPort("localhost", strconv.Itoa(v.port))
			if v.port == 0 || kept[addr] || seal.IsProxyVariable(name) || s.allows(name, addr) {
				continue
			}
			_, _, listed := s.target.StoreAt(addr)
			namesStore := v.Scheme == "" && view.mentionsStore(name)
			if !listed && !namesStore && view.Identify(addr, nil).Title == "" {
				list = append(list, v)
			}
		}
	}
	return list
}

func (s *Suite) allows(name, addr string) bool {
	return slices.ContainsFunc(s.target.Allow, func(entry string) bool { return entry == name || target.LeadsTo(addr, entry) })
}

// localServer has no port if a variable holds anything else.
func localServer(name string, values map[string]string) (v serverVariable) {
	v.Name, v.Value = name, values[name]
	if _, part := project.FamilyOf(name); part == "port" && portIn(v.Value) != 0 {
		v.port = portIn(v.Value)
		return v
	}
	found := peer.ReadOne("", values, name)
	if len(found) == 0 || !slices.Contains([]string{"", "http", "https", "ws"}, found[0].Scheme) {
		return v
	}
	host, port := split(found[0].Addr)
	hasPort := v.isHost() || !hostAlone.MatchString(v.Value) // HOST has its own in PORT, which every command gets
	if hasPort && (host == "localhost" || strings.HasSuffix(host, ".localhost")) {
		v.Variable, v.port = found[0], port
	}
	return v
}
