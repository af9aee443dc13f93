package target

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

// callField begins the placeholder of a field of the call.
const callField = "call."

// ofCall marks the placeholders whose values come with each call, so that they are filled as saved values are.
const ofCall = "of the call: "

var wildcard = regexp.MustCompile(`\{(\w+)(?:\.\.\.)?\}`)

// wildcards are the named parts of the path.
func (a CallAnswer) wildcards() (names []string) {
	for _, m := range wildcard.FindAllStringSubmatch(a.Request, -1) {
		names = append(names, m[1])
	}
	return names
}

// parse reads the body or a header. Placeholders that it does not know stay as text; doubt names the first.
func (a CallAnswer) parse(text string) (t template, doubt error) {
	known := slices.DeleteFunc(slices.Clone(bodyFields), func(name string) bool { return name == "position" })
	known = append(append(known, a.wildcards()...), callField+"NAME")
	text = placeholder.ReplaceAllStringFunc(text, func(field string) string {
		name := placeholder.FindStringSubmatch(field)[1]
		if strings.HasPrefix(name, callField) && !strings.Contains(name, ":") {
			known = append(known, name)
		} else if _, err := parseTemplate(field, known); err != nil {
			doubt = cmp.Or(doubt, err)
			return "{{braces:" + field[2:]
		}
		return field
	})
	t, _ = parseBody(text, known) // nothing unknown is left
	for i, p := range t {
		if p.field == "unique" || p.field == "key" || strings.HasPrefix(p.field, callField) || slices.Contains(a.wildcards(), p.field) {
			t[i].field = ofCall + p.field
		}
	}
	return t, doubt
}

func (a CallAnswer) handler(rule callkey.Rule) http.HandlerFunc {
	body, _ := a.parse(a.Body)
	headers, all, wildcards := map[string]template{}, slices.Clone(body), a.wildcards()
	for name, text := range a.Headers {
		headers[name], _ = a.parse(text)
		all = append(all, headers[name]...)
	}
	return func(w http.ResponseWriter, r *http.Request) {
		sent, _ := io.ReadAll(r.Body) // the proxy has it in memory
		params, unique := callkey.Read(r, sent), uuid.NewString()
		saved := map[string]string{ofCall + "unique": unique, ofCall + "key": rule.Find(r.Header, params).Value}
		for name := range params.Fields {
			saved[ofCall+callField+name] = params.Fields.Get(name)
		}
		for _, name := range wildcards {
			saved[ofCall+name] = r.PathValue(name)
		}
		for _, p := range all {
			value, has := saved[p.field]
			if name, needed := strings.CutPrefix(p.field, ofCall); needed && (!has || name == "key" && value == "") {
				callkey.WriteError(w, http.StatusBadRequest, "invalid_request_error", "parameter_missing",
					fmt.Sprintf("the answer in the target file has {{%s}}, but this call has none; write {{unique}}, or send it", name))
				return
			}
		}
		v := Values{Seed: unique, Saved: saved, loaded: time.Now()}
		w.Header().Set("Content-Type", "application/json")
		for name, value := range headers {
			w.Header().Set(name, string(value.fill(nil, v)))
		}
		w.WriteHeader(max(a.Status, http.StatusOK))
		_, _ = w.Write(body.fill(nil, v)) // fails only when the client is gone
	}
}

// answerDoubts name the placeholders in answers that are sent as they are.
func (t Target) answerDoubts() (doubts []error) {
	for _, env := range slices.Sorted(maps.Keys(t.Calls)) {
		for i, a := range t.Calls[env].Answers {
			texts := append(slices.Sorted(maps.Values(a.Headers)), a.Body)
			if _, doubt := a.parse(strings.Join(texts, "\n")); doubt != nil {
				doubts = append(doubts, fmt.Errorf("calls.%s.answers[%d]: a placeholder is sent literally: %w", env, i, doubt))
			}
		}
	}
	return doubts
}
