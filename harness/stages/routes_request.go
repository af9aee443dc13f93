package stages

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file writes a recorded request as fields of a target file.

// requestWriter writes the requests of one route.
type requestWriter struct {
	kept     *record.Kept
	describe func(method, path string, header http.Header, body []byte) (string, error) // see Options
	private  string                                                                     // a folder for large bodies
	startLog string                                                                     // of the started service, during the recording
}

// writtenRequest is the field request.
type writtenRequest struct {
	Method  string            `yaml:"method"`
	Path    string            `yaml:"path"`
	Headers map[string]string `yaml:"headers,omitempty"`
	Body    any               `yaml:"body,omitempty"`
	Form    map[string]string `yaml:"form,omitempty"`
}

// largestInline leaves most of a target file to its other fields.
const largestInline = int(textfile.Settings / 4)

// fields has all that a request needs. The requests of a session, if there is one, become its setup.
func (w requestWriter) fields(r record.Request, session record.Session) (string, error) {
	fields, err := w.describe(r.Method, r.Path, r.Header, r.Body)
	if err == nil && (len(session) > 0 || len(fields) > largestInline) {
		fields, err = w.rewrite(fields, session)
	}
	if err != nil || !w.kept.Signer.Active() {
		return fields, err
	}
	signer, err := specfile.Line(w.kept.Signer, true)
	return fields + "webhook: " + strings.ReplaceAll(signer, "${", "$${") + "\n", err
}

func (w requestWriter) rewrite(fields string, session record.Session) (string, error) {
	var setup []map[string]any
	var given renewed
	for _, step := range session {
		text, err := w.describe(step.Method, step.Path, step.Header, step.Body)
		if err != nil {
			return "", err
		}
		r, err := given.request(text)
		if err != nil {
			return "", err
		}
		var own struct {
			Key struct{ In, Name, Format string }
		}
		if _ = yaml.Unmarshal([]byte(text), &own); step.Makes && own.Key.In == "header" { // it was read before
			r.Headers = maps.Collect(maps.All(r.Headers))
			if r.Headers[own.Key.Name] = "{{key}}"; own.Key.Format == string(target.KeyQuoted) {
				r.Headers[own.Key.Name] = `"{{key}}"`
			}
		}
		setup = append(setup, map[string]any{"request": r, "save": given.add(step)})
	}
	r, err := given.request(fields)
	if body, _ := r.Body.(string); len(fields) > largestInline && body != "" {
		file := filepath.Join(w.private, fmt.Sprintf("%x.body", sha256.Sum256([]byte(body))))
		r.Body = map[string]string{"file": file}
		err = atomicfile.Write(file, func(to io.Writer) error { // the test of another route may be reading it
			_, err := io.WriteString(to, body)
			return err
		})
	}
	request, wrongRequest := specfile.Line(r, true)
	steps, wrongSetup := specfile.Line(setup, true)
	return fmt.Sprintf("request: %s\nsetup: %s\n%s", request, steps, ofAllRoutes.FindString(fields)), errors.Join(err, wrongRequest, wrongSetup)
}

// renewed has the recorded values that setup requests get anew.
type renewed struct {
	cookies []string // each as name=value
	values  []string // pairs of a spelling and its placeholder
}

// add returns the field save of a step.
func (n *renewed) add(step record.SessionStep) map[string]string {
	n.cookies = append(n.cookies, step.Cookies...)
	save := map[string]string{}
	for _, place := range slices.Sorted(maps.Keys(step.Values)) {
		name, value := fmt.Sprintf("saved_%d_token", len(n.values)), step.Values[place]
		if step.Makes { // no secret
			name = fmt.Sprintf("made_%d", len(n.values))
		}
		save[name] = place
		n.values = append(n.values, value, "{{"+name+"}}", url.QueryEscape(value), "{{"+name+"}}")
	}
	return save
}

// request reads the one in some fields, and takes the old values out of it. The test keeps the new cookies by itself.
func (n *renewed) request(fields string) (writtenRequest, error) {
	var read struct{ Request writtenRequest }
	err := yaml.Unmarshal([]byte(fields), &read)
	r, replace := read.Request, strings.NewReplacer(n.values...).Replace
	cookies := slices.DeleteFunc(strings.Split(r.Headers["Cookie"], "; "), func(cookie string) bool {
		return cookie == "" || slices.Contains(n.cookies, cookie)
	})
	delete(r.Headers, "Cookie")
	if len(cookies) > 0 {
		r.Headers["Cookie"] = strings.Join(cookies, "; ")
	}
	r.Path = replace(r.Path)
	for name, value := range r.Headers {
		r.Headers[name] = replace(value)
	}
	if body, _ := r.Body.(string); replace(body) != body {
		r.Body = replace(body)
		if form := formOf(r.Headers["Content-Type"], replace(body)); form != nil { // only there is a new value escaped
			r.Body, r.Form = nil, form
		}
	}
	return r, err
}

// formOf returns the fields of a URL-encoded body; nil unless the field form can hold them.
func formOf(contentType, body string) map[string]string {
	pairs, err := url.ParseQuery(body)
	if err != nil || !strings.HasPrefix(contentType, "application/x-www-form-urlencoded") || strings.Contains(strings.ToUpper(body), "%7B") {
		return nil
	}
	form := map[string]string{}
	for name, values := range pairs {
		if len(values) > 1 {
			return nil
		}
		form[name] = values[0]
	}
	return form
}

// ofAllRoutes matches the fields of a file that a recorded request brings itself, with the lines that belong to them.
var ofAllRoutes = regexp.MustCompile(`(?m)^(key|webhook):.*\n?(?:[ \t].*\n?)*`)

func withFields(file []byte, fields string) []byte {
	return slices.Concat(ofAllRoutes.ReplaceAll(file, nil), []byte("\n"+fields))
}
