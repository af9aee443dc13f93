package recorded

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
)

// FromCommand makes a target file whose requests a command sends. It holds none of them.
func FromCommand(line string, s Service) (File, error) {
	if strings.TrimSpace(line) == "" {
		return File{}, errors.New(`it is empty; write the command that sends the requests, such as "npm test"`)
	}
	return withoutRequests(fmt.Sprintf("record: %s   # runs anew in each test\n", flow(strings.ReplaceAll(line, "${", "$${"))), s)
}

// FromClicks makes a target file whose requests a person sends. It holds none of them.
func FromClicks(s Service) (File, error) {
	return withoutRequests("listen: true   # each test plays your saved clicks; --listen takes new ones\n", s)
}

// withoutRequests has a line that says where they come from.
func withoutRequests(source string, s Service) (File, error) {
	d := newDraft(s, map[string]string{})
	d.hideEnv()
	var survey target.Survey
	if d.Survey != nil {
		survey = d.Survey(0)
	}
	var b bytes.Buffer
	b.WriteString("# More fields: idemstorm help api\n")
	d.writeVariables(&b)
	d.Service.write(&b, survey, "PORT and DATABASE_URL")
	b.WriteString(source)
	if s.Key != "" && s.Key != noKey {
		fmt.Fprintf(&b, "key: {name: %s}\n", flow(s.Key))
	}
	return File{Text: b.Bytes(), Variables: d.variables, Warning: d.warning(), service: s}, d.err
}

// Heard writes the fields request and key for a request that such a command has sent. Its values stay as they are, so
// the text belongs in no file of the user. keyName names a further field that may hold the key.
func Heard(keyName, method, path string, header http.Header, body []byte) (string, error) {
	r := request{method: method, path: path, header: header.Clone(), body: string(body), heard: true}
	d := newDraft(Service{Key: keyName}, nil)
	var found bool
	if d.key, found = d.findKey(r); !found {
		d.key, _ = Service{}.findKey(r)
	}
	d.takeIdentity(r)
	if d.keepKey([]*step{{request: r}}); d.key.in == "header" {
		r.header.Del(d.key.name)
	}
	key := rand.Text() // a mark that no request has
	r = r.rewrite(func(f field) string {
		if own := strings.Trim(d.key.value, `"`); f == d.key && d.key.in != "" || f.value == own && len(own) >= distinctive {
			return key
		}
		return f.value
	}).withTexts(func(text string) string {
		parts := strings.Split(text, key)
		for i, part := range parts {
			parts[i] = literal(part)
		}
		return strings.Join(parts, "{{key}}")
	})
	var b bytes.Buffer
	writeRequest(&b, "", r)
	return b.String() + d.keyLine(), nil
}
