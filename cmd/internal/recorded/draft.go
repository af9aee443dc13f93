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
)

// Service is what a recording does not tell.
type Service struct {
	Command      []string
	Env          map[string]string
	Schema       map[string]any
	Redis, MySQL string // variables that get the URLs of such servers; "" for none
	Key          string // name of the field with the idempotency key; "" looks for one, and noKey says that there is none
	IsCredential func(name, value string) bool
}

// File is a target file.
type File struct {
	Text      []byte
	Key       string            // where the key is, for people; "" without one
	Variables map[string]string // the credentials, by the variables that stand for them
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
	taken     map[string]string // variables of the user's shell, and those below
	variables map[string]string
	answered  []*answerValue // by the requests so far
	steps     int            // setup requests with keys of their own
	err       error
}

func newDraft(s Service, taken map[string]string) *draft {
	return &draft{Service: s, taken: taken, variables: map[string]string{}}
}

const noKey = "none"

// findKey prefers a header to the query, and that to the body.
func (s Service) findKey(r request) (key field, found bool) {
	for _, f := range r.fields() {
		named := strings.EqualFold(f.name, s.Key)
		if s.Key == "" {
			named = strings.Contains(strings.ToLower(f.word()), "idempoten")
		}
		if named && slices.Contains([]string{"header", "query", "body"}, f.in) {
			return f, true
		}
	}
	return field{}, false
}

var errNoKey = errors.New("no idempotency key found; add the header Idempotency-Key, " +
	"name the header, query parameter or JSON member that has the key with --key, or write --key none")

func (d *draft) file(setup []*setupStep, r request) (File, error) {
	var found bool
	if d.key, found = d.findKey(r); !found && d.Key != noKey {
		return File{}, errNoKey
	}
	for _, step := range setup {
		d.addStep(step)
	}
	if d.key.in == "header" {
		r.header.Del(d.key.name)
	}
	r = r.rewrite(d.template)
	if d.err == nil && strings.Contains(r.body, unknown) {
		d.refuseUnknown(field{in: "body"})
	}
	return File{Text: d.text(setup, r), Key: strings.TrimSpace(d.key.in + " " + d.key.name), Variables: d.variables}, d.err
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

var authScheme = regexp.MustCompile(`(?i)^(bearer|basic|token) +`)

// template is what the target file has in the place of a value.
func (d *draft) template(f field) string {
	switch key := strings.Trim(d.key.value, `"`); {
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
	scheme := authScheme.FindString(f.value)
	f.value = f.value[len(scheme):]
	if name := d.carry(f); name != "" {
		return scheme + "{{" + name + "}}"
	}
	secret := f.in == "cookie" || f.in == "header" && scheme != "" || d.IsCredential(f.word(), f.value)
	text := strings.ReplaceAll(f.value, "${", "$${")
	for _, name := range slices.Sorted(maps.Keys(d.taken)) {
		if value := d.taken[name]; secret && value == f.value {
			return scheme + "${" + name + "}"
		} else if len(value) >= distinctive {
			text = strings.ReplaceAll(text, value, "${"+name+"}")
		}
	}
	if !secret {
		return scheme + text
	}
	name := freeName("IDEMSTORM_"+strings.ToUpper(identifier(cmp.Or(f.word(), f.in))), func(name string) bool {
		return d.variables[name] == "" || d.variables[name] == f.value
	})
	d.variables[name], d.taken[name] = f.value, f.value // later fields may repeat it
	return scheme + "${" + name + "}"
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
	return strings.TrimPrefix(string(data), "\ufeff"), err
}
