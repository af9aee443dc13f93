package project

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file is about the services of a Compose file that call each other.

// PortAt says whether a dial means the service, and on which port the service expects it. localhost leads there by a
// published port.
func (s Service) PortAt(host string, port int) (inside int, means bool) {
	if host != "localhost" {
		return port, slices.ContainsFunc(s.Hosts, func(own string) bool { return strings.EqualFold(own, host) })
	}
	for _, p := range s.Ports {
		if p.Published == port {
			return p.Inside, true
		}
	}
	return 0, false
}

// hostInValue matches the host of a URL, and a value that is host:port. Its groups are the host and the port.
var hostInValue = regexp.MustCompile(`(?:^|://+(?:[^/@\s]*@)?)([\w.-]+)(?::(\d+))?(?:[/?,]|$)`)

// Calls says whether a variable of one service has the address of another.
func (p Project) Calls(from, to Service) bool {
	return from.Name != to.Name && slices.ContainsFunc(p.Variables(from), func(assignment string) bool {
		name, value, _ := strings.Cut(assignment, "=")
		return slices.ContainsFunc(hostInValue.FindAllStringSubmatch(value, -1), func(m []string) bool {
			port, _ := strconv.Atoi(m[2])
			isAddress := port != 0 || strings.HasPrefix(m[0], "://") || strings.HasSuffix(name, "HOST")
			_, means := to.PortAt(strings.Replace(m[1], "127.0.0.1", "localhost", 1), max(port, 1))
			return isAddress && means
		})
	})
}

// CalledBy lists the services with code of the user's that a service calls, directly or through each other.
func (p Project) CalledBy(from Service) (called []Service) {
	reached := []Service{from}
	for i := 0; i < len(reached); i++ {
		for _, s := range p.Services {
			known := slices.ContainsFunc(reached, func(r Service) bool { return r.Name == s.Name })
			if !known && s.hasCode() && p.Calls(reached[i], s) {
				reached = append(reached, s)
			}
		}
	}
	return reached[1:]
}

// calledProcess proposes a service that the server calls as a companion.
func (p Project) calledProcess(s Service) Process {
	c := Process{Name: s.Name, Source: p.ComposeFile, Command: s.Command, Service: s.Name, Replicas: 1}
	if !s.Own || s.Aside {
		c.Dir = s.Folder
	}
	if len(s.Command) == 0 {
		c.Command, c.Doubt = nil, "only its image knows its command, so the test answers in its place. "+
			"To test both services, write companions: [{name: "+s.Name+", compose: "+s.Name+", command: [...]}]"
		return c
	}
	return p.examine(p.inWorkdir(c))
}

// UseServices puts the variables of some services before those of the other services, in this order.
func (p *Project) UseServices(names ...string) {
	at := slices.IndexFunc(p.Sources, func(s Source) bool { return s.Name == p.ComposeFile || s.Other })
	if at < 0 {
		at = len(p.Sources)
	}
	for _, name := range slices.Backward(names) {
		if s, err := p.Service(name); err == nil {
			isSame := func(old Source) bool { return old.Name == p.ComposeFile && maps.Equal(old.Values, s.Env) }
			p.Sources = slices.Insert(slices.DeleteFunc(p.Sources, isSame), at, Source{Name: p.ComposeFile, Values: s.Env})
		}
	}
}
