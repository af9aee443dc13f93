// Package recorded makes a target file of recorded requests: a curl line, or a HAR file. The file names no host, so
// its requests go only to the service that it starts. Names help to propose its lines, which the user can read.
package recorded

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Service is what a recording does not tell.
type Service struct {
	Command      []string
	Env          map[string]string
	Schema       map[string]any
	Reset        map[string]any
	Redis, MySQL string // variables that get the URLs of such servers; "" for none
	Key          string // name of the field with the idempotency key; "" looks for one, and noKey says that there is none
	IsCredential func(name, value string) bool
	// Hides says whether results hide a value in a header, a query, InEnv or Anywhere, whatever its name. It may be nil.
	Hides func(in, name, value string) bool

	Unsealed  bool
	Downloads *bool // nil leaves the field out

	// Survey gets the port of the tested request on this machine, or 0, and returns what the project's folder adds. It
	// may be nil.
	Survey func(port int) target.Survey
}

// File is a target file.
type File struct {
	Text      []byte
	Key       string            // where the key is, for people; "" without one
	Variables map[string]string // the credentials, by the variables that stand for them
	Note      string            // what was chosen and left out, for people; may be ""
	Warning   string            // names the values that stay in the text, and may be secrets; may be ""

	service Service
}

// Write writes the text.
func (f File) Write(w io.Writer) error {
	_, err := w.Write(f.Text)
	return err
}

// distinctive is the length from which two equal values are no coincidence.
const distinctive = 8

type draft struct {
	Service
	key       field
	givenKey  string            // the entry value of the field key, after a comma; "" for none
	identity  field             // names the operation in place of a key; see takeIdentity
	generates bool              // the file gets a placeholder for it, since no test follows that could find one
	taken     map[string]string // variables of the user's shell, and those below
	variables map[string]string
	saved     map[string]bool // placeholders for values from answers
	ownKeys   int             // setup requests with keys of their own
	unplaced  []string        // see noteUnplaced
	err       error
}

func newDraft(s Service, taken map[string]string) *draft {
	return &draft{Service: s, taken: taken, variables: map[string]string{}, saved: map[string]bool{}}
}

const noKey = "none"

// findKey prefers a header to the query, and that to the body.
func (s Service) findKey(r request) (key field, found bool) {
	for _, f := range r.fields() {
		named := strings.EqualFold(f.name, s.Key)
		if s.Key == "" {
			named = strings.Contains(strings.ToLower(f.word()), "idempoten")
		}
		if named && slices.Contains([]string{"header", "query", "body", "form"}, f.in) {
			return f, true
		}
	}
	if s.Key == "" {
		return eventID(r)
	}
	return field{}, false
}

// eventID is the key of a request that a known sender of webhooks has signed.
func eventID(r request) (key field, found bool) {
	signer, _ := target.Target{}.Webhook.Recognise(slices.Collect(maps.Keys(r.header)))
	id := signer.EventID()
	for _, f := range r.fields() {
		if f.name != "" && (f.in == "header" && strings.EqualFold(f.name, id.Header) || f.in == "body" && f.name == id.Member) {
			return f, true
		}
	}
	return field{}, false
}

var errNoKey = errors.New("no idempotency key found; add the header Idempotency-Key, " +
	"name the header, query parameter, form field or JSON member that has the key with --key, or write --key none")

// mostSent bounds the requests of a target file together, before credentials and cookies are taken out.
const mostSent = 1 << 20

// file writes the target file that tests the last step.
func (d *draft) file(steps []*step) (File, error) {
	setup, tested := steps[:len(steps)-1], steps[len(steps)-1]
	var found bool
	if d.key, found = d.findKey(tested.request); !found && d.Key != noKey && d.Key != "" {
		return File{}, fmt.Errorf("the request has no header, query parameter, form field or JSON member %s; correct --key, or leave it out", d.Key)
	}
	d.takeIdentity(tested.request)
	d.keepKey(steps)
	size := 0
	for _, s := range steps {
		s.withTexts(func(text string) string {
			size += len(text)
			return text
		})
	}
	if size > mostSent {
		return File{}, errors.New("the requests are larger than 1 MiB together; record fewer, or write a target file")
	}
	if d.key.in == "header" {
		tested.header.Del(d.key.name)
	}
	d.hideEnv()
	for _, s := range steps {
		own, hasKey := d.findKey(s.request)
		s.request = s.rewrite(func(f field) string {
			if hasKey && f == own && s != tested && d.identity == (field{}) { // a UUID for this step and the key under test
				d.ownKeys++
				return fmt.Sprintf("%08x-0000-4000-8000-{{unique}}", d.ownKeys)
			}
			return d.template(s, f)
		}).withTexts(keepBraces)
		if d.err == nil && strings.Contains(s.body, unknown) {
			d.refuseUnknown(field{in: "body"})
		}
	}
	key := strings.TrimSpace(d.key.in + " " + d.key.name)
	var survey target.Survey
	if d.Survey != nil {
		survey = d.Survey(tested.port)
	}
	text := d.text(setup, tested.request, survey)
	return File{Text: text, Key: key, Variables: d.variables, Warning: d.warning(), service: d.Service}, d.err
}

var mailAddress = regexp.MustCompile(`^([\w.+-]+)((?:@|%40)[\w.-]+)$`)

// takeIdentity leaves a key as it is that cannot be a UUID: a mail address, or a number in JSON. The file then has no
// key, and a test finds out whether that value can be new for each operation.
func (d *draft) takeIdentity(r request) {
	if mailAddress.MatchString(d.key.value) || d.key.in == "body" && gjson.Get(r.body, d.key.name).Type == gjson.Number {
		d.identity, d.key = d.key, field{}
	}
}

func (d *draft) keyFormat() string {
	if strings.HasPrefix(d.key.value, `"`) {
		return "quoted"
	}
	if id, err := uuid.Parse(d.key.value); err == nil && id.Version() == 7 {
		return "uuid7"
	}
	return "uuid4"
}

// template is what the target file has in the place of a value.
func (d *draft) template(s *step, f field) string {
	switch key := strings.Trim(d.key.value, `"`); {

	case f == d.identity && d.generates && mailAddress.MatchString(f.value):
		return mailAddress.ReplaceAllString(f.value, "$1{{unique}}$2")
	case f == d.identity && d.generates:
		return "{{number:100000000-999999999}}"
	case f == d.key:
		return "{{key}}"
	case strings.Contains(f.value, unknown):
		d.refuseUnknown(f)
	case !utf8.ValidString(f.value):
		d.err = fmt.Errorf("the %s is not text; write a target file, with body: {file: FILE}", f.in)
	case f.value == key && len(key) >= distinctive:
		return "{{key}}"
	case f.value == "" || strings.HasPrefix(f.value, "{{"):
		return f.value
	}
	scheme, f := f.cutScheme()
	switch from := s.sources[f]; {
	case from != nil && f.in == inCookie:
		return "" // the test keeps the cookies of setup itself
	case from != nil:
		return scheme + "{{" + d.save(from) + "}}"
	case strings.Contains(f.value, "{{"+savedPrefix):
		return scheme + f.value
	}
	secret := f.in == inCookie || f.in == "header" && scheme != "" || d.isSecret(f)
	text := strings.ReplaceAll(f.value, "${", "$${")
	for _, name := range slices.Sorted(maps.Keys(d.taken)) {
		if value := d.taken[name]; secret && value == f.value {
			return scheme + "${" + name + "}"
		} else if len(value) >= distinctive {
			text = strings.ReplaceAll(text, value, "${"+name+"}")
		}
	}
	if !secret {
		d.noteUnplaced(field{f.in, f.name, text})
		return scheme + text
	}
	return scheme + d.variable(cmp.Or(f.word(), f.in), f.value)
}

// save makes the step of a value save it, and returns its placeholder.
func (d *draft) save(v *answerValue) string {
	if v.saved == "" {
		v.saved = freeName(savedPrefix+identifier(v.word()), func(name string) bool { return !d.saved[name] })
		d.saved[v.saved], v.step.save[v.saved] = true, v.name
		if v.in == inCookieValue {
			v.step.save[v.saved] = "cookie " + v.name
		}
	}
	return v.saved
}

func (d *draft) refuseUnknown(f field) {
	d.err = fmt.Errorf("the %s has $(…), which is never run, or a variable that is not exported; write the value itself",
		strings.TrimSpace(f.in+" "+f.name))
}

var punctuation = regexp.MustCompile(`[^a-z0-9]+`)

func identifier(name string) string {
	return strings.Trim(punctuation.ReplaceAllString(strings.ToLower(name), "_"), "_")
}

// freeName adds a number to a name that is taken.
func freeName(base string, free func(string) bool) string {
	name := base
	for n := 2; !free(name); n++ {
		name = base + "_" + strconv.Itoa(n)
	}
	return name
}

func readFile(name string, mebibytes int64) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, mebibytes<<20+1))
	if int64(len(data)) > mebibytes<<20 {
		return "", fmt.Errorf("%s is larger than %d MiB; use a smaller file", name, mebibytes)
	}
	if err != nil {
		return "", err
	}
	if data, err = specfile.UTF8(data); err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return string(data), nil
}
