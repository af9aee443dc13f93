package record

import (
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// This file explains the requests that belong to no route: those with a wrong id, and those for another server.

// meantBy names the known route that a path without a success calls with a wrong id; "" for none. A refused user says
// nothing about an id. Nor does an error at a last word, which often names an action, as in /orders/import.
func (r *recorder) meantBy(of *route) string {
	all := func(statuses ...int) bool {
		return !slices.ContainsFunc(of.refusals, func(status int) bool { return !slices.Contains(statuses, status) })
	}
	if !of.Reads && (len(of.refusals) == 0 || len(of.shapes) > 0 || slices.Contains(r.names.Documented, of.Name)) {
		return ""
	}
	method, path, _ := strings.Cut(of.Name, " ")
	segments := Request{Path: path}.segments()
	_, action, _ := strings.Cut(path, "?")
	for _, k := range slices.Concat(r.Kept, r.Quiet) {
		if _, known, _ := strings.Cut(k.Route, "?"); known != action {
			continue
		}
		ofWrongID := []int{http.StatusBadRequest, http.StatusNotFound, http.StatusUnprocessableEntity}
		if strings.HasSuffix(k.Route, "/"+segments[len(segments)-1]) {
			ofWrongID = append(ofWrongID, http.StatusInternalServerError)
		}
		if matches(k.Route, "", method, segments) && (of.Reads || all(ofWrongID...)) {
			return k.Route
		}
	}
	return ""
}

// explainStrays has one note for all paths with a wrong id.
func (r *recorder) explainStrays(strays []*route) []string {
	if len(strays) == 0 {
		return nil
	}
	note := fmt.Sprintf("%s never succeeded, and is taken for %s with a wrong id.", strays[0].Name, r.meantBy(strays[0]))
	if len(strays) > 1 {
		note += fmt.Sprintf(" In all, %d such paths are left out.", len(strays))
	}
	return []string{note}
}

// ports has the first request to each port at which nothing was found, and "" for any other port.
type ports map[int]string

// port is the one in the Host header; 0 for none.
func (r Request) port() int {
	_, digits, _ := net.SplitHostPort(r.Header.Get("Host"))
	port, _ := strconv.Atoi(digits)
	return port
}

func (p ports) note(req Request, a answer) {
	if _, known := p[req.port()]; a.status != http.StatusNotFound {
		p[req.port()] = ""
	} else if !known {
		p[req.port()] = fmt.Sprintf("%s %s", req.Method, strings.Join(req.segments(), "/"))
	}
}

// ofOtherServers names those of the ports that lead to the service, at which it has known no request.
func (p ports) ofOtherServers(toService []int) (notes []string) {
	for _, port := range toService {
		if p[port] != "" && len(p) > 1 {
			notes = append(notes, fmt.Sprintf("The command sent %s to port %d, where the service answered 404. "+
				"If it means another server, such as a mail catcher, the test has none, and the routes after that call are missing.",
				p[port], port))
		}
	}
	return notes
}
