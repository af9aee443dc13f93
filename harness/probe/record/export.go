package record

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Exported clicks are saved clicks that a team can review and commit. What the service has drawn, such as a session,
// becomes a stand-in that the player replaces anyway. Each other value that a result hides becomes a variable.

// Export returns the text of such a file, and the values of its variables. heard is a recording of the clicks with the
// target, which has shown their secrets.
func (c Clicks) Export(of target.Target, heard Recording) (text []byte, values map[string]string, _ error) {
	secrets := newClickSecrets(of, heard)
	drawn := standIns{byText: map[string]string{}, given: map[string]bool{}, secrets: secrets}
	needed := slices.DeleteFunc(slices.Clone(c.Requests), func(r *Click) bool { // such as a missing icon
		return r.Status >= http.StatusBadRequest && !r.request().writes() && len(r.Gives)+len(r.Cookies) == 0
	})
	c.Requests = nil
	built := actionsBuiltFor(of)
	for _, saved := range needed {
		r := drawn.replace(*saved)
		r.Action = cmp.Or(r.Action, built[actionID(*saved)])
		maps.DeleteFunc(r.Header, func(name string, _ []string) bool { return aboutBrowser.MatchString(name) })
		c.Requests = append(c.Requests, r)
	}
	for _, r := range c.Requests {
		secrets.learn(*r)
	}
	for _, r := range c.Requests {
		*r = secrets.withVariables(*r)
		if utf8.Valid(r.Body) {
			r.Text, r.Body = string(r.Body), nil
		}
	}
	values = secrets.used
	c.Variables = slices.Sorted(maps.Keys(values))
	for _, name := range c.Variables {
		if strings.Contains(values[name], "\x00") {
			return nil, nil, fmt.Errorf("--export: a click has a secret in binary data, which the variable %s cannot hold; "+
				"click again without that request", name)
		}
	}
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(c)
	return listOfOne.ReplaceAll(out.Bytes(), []byte("[$1]")), values, err
}

var (
	listOfOne = regexp.MustCompile(`\[\n\s*(".*")\n\s*\]`)
	// aboutBrowser matches headers that only make a review longer.
	aboutBrowser = regexp.MustCompile(`^(?:Sec-Ch-.*|Connection|Content-Length|Upgrade-Insecure-Requests)$`)
)
