package target

import (
	"cmp"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

const (
	urlEncoded    = "application/x-www-form-urlencoded"
	multipartForm = "multipart/form-data"
	boundary      = "idemstorm-7c1e5a90d3b8f246" // constant, so that duplicates are equal
)

// form is how a body was made from the fields of a form.
type form struct {
	contentType string
	uploads     []string // pairs of a mark in the text and the content of a file, in which {{ is no placeholder
}

// parse parses a body. Values are escaped as its format demands.
func (b Body) parse(known []string) (template, error) {
	if b.form == nil {
		return parseBody(b.Text, known)
	}
	t, err := parseTemplate(b.Text, known)
	uploads := strings.NewReplacer(b.form.uploads...)
	for i := range t {
		t[i].text, t[i].inForm = uploads.Replace(t[i].text), b.form.contentType == urlEncoded
	}
	return t, err
}

// writeForms makes the bodies of all requests that have a form. It follows readBodies, which has copied them.
func (t *Target) writeForms() error {
	for _, name := range slices.Sorted(maps.Keys(t.Endpoints)) {
		e := t.Endpoints[name]
		r := Request{Method: e.Method, Headers: e.Headers, Body: e.Body, Form: e.Form, Files: e.Files}
		if err := t.writeForm(t.endpointField(name), &r); err != nil {
			return err
		}
		e.Headers, e.Body = r.Headers, r.Body
		t.Endpoints[name] = e
	}
	for i := range t.Setup {
		if err := t.writeForm(fmt.Sprintf("setup[%d].request", i), &t.Setup[i].Request); err != nil {
			return err
		}
	}
	return cmp.Or(t.writeForm("reset.request", &t.Reset.Request), t.writeForm("request", &t.Request))
}

func (t *Target) writeForm(field string, r *Request) (err error) {
	switch {
	case r.Form == nil && r.Files == nil, r.Body.form != nil:
		return nil
	case r.Body.Text != "":
		return fmt.Errorf("%s.body: form or files is given too; keep one of them", field)
	case r.Method == http.MethodGet:
		return fmt.Errorf("%s.form: a GET has no body; write the fields into the path, such as /pay?order={{unique}}", field)
	}
	known := append(t.requestFields(), UserField)
	for _, name := range slices.Sorted(maps.Keys(r.Form)) {
		if _, err := parseTemplate(r.Form[name], known); err != nil {
			return fmt.Errorf("%s.form.%s: %w", field, name, err)
		}
	}
	if r.Files == nil && !strings.HasPrefix(headerOf(r.Headers, "Content-Type"), multipartForm) {
		r.Body = urlEncodedBody(r.Form)
	} else if r.Body, err = t.multipartBody(field, *r); err != nil {
		return err
	}
	headers := map[string]string{}
	for name, value := range r.Headers {
		headers[http.CanonicalHeaderKey(name)] = value
	}
	headers["Content-Type"], r.Headers = r.Body.form.contentType, headers
	return nil
}

func urlEncodedBody(fields map[string]string) Body {
	escape := func(text string) (out string) { // all but the placeholders
		end := 0
		for _, m := range placeholder.FindAllStringIndex(text, -1) {
			out, end = out+url.QueryEscape(text[end:m[0]])+text[m[0]:m[1]], m[1]
		}
		return out + url.QueryEscape(text[end:])
	}
	var pairs []string
	for _, p := range formParts(fields) {
		pairs = append(pairs, escape(p.name)+"="+escape(p.value))
	}
	return Body{Text: strings.Join(pairs, "&"), form: &form{contentType: urlEncoded}}
}

func (t *Target) multipartBody(field string, r Request) (Body, error) {
	var text strings.Builder // writing to it never fails
	w := multipart.NewWriter(&text)
	_ = w.SetBoundary(boundary)
	f := &form{contentType: w.FormDataContentType()}
	for _, p := range formParts(r.Form) {
		part, _ := w.CreatePart(p.header())
		_, _ = part.Write([]byte(p.value))
	}
	for i, p := range formParts(r.Files) {
		content, err := textfile.Read(t.path(p.value), textfile.Body)
		if err != nil {
			return Body{}, fileError(field+".files."+p.name, err)
		}
		p.filename, p.kind = cmp.Or(p.filename, filepath.Base(p.value)), cmp.Or(p.kind, TypeOfUpload(p.value))
		part, _ := w.CreatePart(p.header())
		mark := fmt.Sprintf("(file %d of %s)", i, boundary)
		_, _ = part.Write([]byte(mark))
		f.uploads, t.bodies = append(f.uploads, mark, string(content)), append(t.bodies, content...)
	}
	_ = w.Close()
	return Body{Text: text.String(), form: f}, nil
}
