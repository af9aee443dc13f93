package recorded

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Message is what a consumer is tested with.
type Message struct {
	Body   string // or @FILE with it
	Queue  string
	Broker string // VARIABLE=kind; "" for the one that the service dials
}

// FromMessage writes the target file of a consumer.
func FromMessage(m Message, s Service) (File, error) {
	body, err := orFile(m.Body, "")
	if err != nil {
		return File{}, err
	}
	member, err := identityOf(body, s.Key)
	if err != nil {
		return File{}, err
	}
	var survey target.Survey
	if s.Survey != nil {
		survey = s.Survey(0)
	}
	d := newDraft(s, map[string]string{})
	d.hideEnv()
	body = keepBraces(request{body: body}.rewrite(func(f field) string {
		if f.name == member && member != "" {
			return strings.ReplaceAll(f.value, "${", "$${")
		}
		return d.template(&step{}, f)
	}).body)
	if gjson.Get(body, member).Type == gjson.Number { // keys are texts; a test finds out whether the number can be new
		member = ""
	}
	var b bytes.Buffer
	b.WriteString("# More fields: idemstorm help messages\n")
	d.writeVariables(&b)
	switch variable, kind, has := strings.Cut(m.Broker, "="); {
	case has && variable != "" && kind != "":
		stores := map[string]target.Store{variable: {Kind: kind}}
		maps.Copy(stores, survey.Stores)
		maps.DeleteFunc(stores, func(name string, found target.Store) bool { return name != variable && found.Kind == kind })
		survey.Stores = stores
	case m.Broker != "":
		return File{}, fmt.Errorf("--broker %s: write the variable and the kind, such as AMQP_URL=rabbitmq", m.Broker)
	}
	d.Service.write(&b, survey, "DATABASE_URL")
	fmt.Fprintf(&b, "message:\n  queue: %s\n  body: %s\n", flow(m.Queue), flow(body))
	file := File{Variables: d.variables, Warning: d.warning(), service: s}
	if member != "" {
		file.Key = "body " + member
		fmt.Fprintf(&b, "key: {in: body, name: %s%s}\n", flow(member), keyValue(gjson.Get(body, member).Str))
	}
	b.WriteString("# publishes: {QUEUE: {may_be: repeated}}   # for each queue that an outbox publishes to\n")
	file.Text = b.Bytes()
	return file, d.err
}

// identityOf finds the member by which a consumer knows a message; "" if it has none, or a placeholder for that.
func identityOf(body, named string) (string, error) {
	switch member := cmp.Or(named, "id"); {
	case named == noKey, named == "" && (strings.Contains(body, "{{key}}") || strings.Contains(body, "{{unique}}")):
		return "", nil
	case gjson.Valid(body) && gjson.Get(body, member).Exists():
		return member, nil
	case strings.HasPrefix(strings.TrimSpace(body), "{") && !strings.Contains(body, "{{") && !gjson.Valid(body):
		return "", fmt.Errorf("it is no valid JSON: %w; correct it", json.Unmarshal([]byte(body), new(any)))
	case named != "":
		return "", fmt.Errorf("it is no JSON object with the member %s; correct --key", named)
	}
	return "", nil
}
