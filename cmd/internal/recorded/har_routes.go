package recorded

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
)

var idSegment = regexp.MustCompile(`/[^/]*\d[^/]*`)

// keyedRoutes finds the last successful request with a key of each route at a host, by the name of its endpoint.
func (s Service) keyedRoutes(entries []harEntry, host string) map[string]int {
	routes := map[string]int{}
	for at, e := range entries {
		if e.Request.Method == http.MethodGet || e.host() != host || !e.succeeded() || e.isProbe() {
			continue
		}
		if _, found := s.findKey(e.request()); found {
			path, _, _ := strings.Cut(e.request().path, "?")
			routes[identifier(e.Request.Method+idSegment.ReplaceAllString(path, ""))] = at
		}
	}
	return routes
}

// fileOfRoutes writes an endpoint for each route, with the requests before it as its own setup.
func (d *draft) fileOfRoutes(entries []harEntry, routes map[string]int) (File, error) {
	var endpoints bytes.Buffer
	names := slices.Sorted(maps.Keys(routes))
	for _, name := range names {
		d.givenKey, d.identity, d.saved = "", field{}, map[string]bool{}
		steps := d.flowTo(entries, routes[name])
		if _, err := d.file(steps); err != nil {
			return File{}, fmt.Errorf("%s: %w", name, err)
		}
		var own bytes.Buffer
		last := len(steps) - 1
		writeRequestFields(&own, "", steps[last].request)
		own.WriteString(d.keyLine())
		writeSetup(&own, steps[:last])
		fmt.Fprintf(&endpoints, "  %s:\n", name)
		for line := range strings.Lines(own.String()) {
			endpoints.WriteString("    " + line)
		}
	}
	var b bytes.Buffer
	b.WriteString("# More fields: idemstorm help target-file\n")
	d.writeVariables(&b)
	d.Service.write(&b, target.Survey{}, "PORT and DATABASE_URL")
	b.WriteString("endpoints:\n" + endpoints.String())
	note := "Wrote the endpoints " + strings.Join(names, ", ")
	return File{Text: b.Bytes(), Variables: d.variables, Note: note, Warning: d.warning(), service: d.Service}, nil
}
