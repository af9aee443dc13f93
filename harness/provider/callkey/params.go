package callkey

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"crypto/sha256"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
)

const (
	// MaxBody is the size of the largest call, also after decompression (bytes).
	MaxBody = 64 << 20
	// maxName is the length of the longest path of a field. It bounds the nesting that is followed.
	maxName = 256
)

// Params are what a call asks for, whatever its encoding is.
type Params struct {
	Body   []byte            // decompressed
	Fields url.Values        // of the body and the query; an inner field has its path as name, such as payment.ref
	Digest [sha256.Size]byte // ignores compression, multipart boundaries, and the order of fields except in XML
}

// Read reads JSON, XML, forms and multipart forms. Any other body has no fields, and is compared byte by byte.
func Read(r *http.Request, body []byte) Params {
	p := Params{Body: decompress(r.Header.Get("Content-Encoding"), body), Fields: url.Values{}}
	kind, options, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	canonical := p.Body
	switch {
	case json.Valid(p.Body): // some clients label everything as a form
		var value any
		d := json.NewDecoder(bytes.NewReader(p.Body))
		d.UseNumber()
		_ = d.Decode(&value)
		p.addJSON("", value)
		canonical, _ = json.Marshal(value)
	case kind == "application/x-www-form-urlencoded":
		if form, err := url.ParseQuery(string(p.Body)); err == nil {
			p.Fields, canonical = form, []byte(form.Encode())
		}
	case strings.HasPrefix(kind, "multipart/"):
		if p.addParts(options["boundary"]) == io.EOF {
			canonical = []byte(p.Fields.Encode())
		}
	case strings.HasSuffix(kind, "xml"):
		p.addXML()
	}
	query := r.URL.Query()
	p.Digest = sha256.Sum256(fmt.Appendf(nil, "%s\n%s", query.Encode(), canonical))
	for name, values := range query {
		p.Fields[name] = append(p.Fields[name], values...)
	}
	return p
}

// decompress returns the body as it came if it cannot be read.
func decompress(encoding string, body []byte) []byte {
	var r io.Reader
	var err error
	switch strings.ToLower(encoding) {
	case "gzip", "x-gzip":
		r, err = gzip.NewReader(bytes.NewReader(body))
	case "deflate":
		r, err = zlib.NewReader(bytes.NewReader(body))
	default:
		return body
	}
	if err != nil {
		return body
	}
	plain, err := io.ReadAll(io.LimitReader(r, MaxBody+1))
	if err != nil || len(plain) > MaxBody {
		return body
	}
	return plain
}

func within(outer, name string) string { return strings.TrimPrefix(outer+"."+name, ".") }

func (p Params) addJSON(name string, value any) {
	if len(name) > maxName {
		return
	}
	switch value := value.(type) {
	case map[string]any:
		for inner, v := range value {
			p.addJSON(within(name, inner), v)
		}
	case string:
		p.Fields.Add(name, value)
	case json.Number:
		p.Fields.Add(name, value.String())
	}
}

// addParts returns io.EOF after the last part. A file has its hash as value.
func (p Params) addParts(boundary string) error {
	parts := multipart.NewReader(bytes.NewReader(p.Body), boundary)
	for {
		part, err := parts.NextPart()
		if err != nil {
			return err
		}
		content, err := io.ReadAll(part)
		if err != nil {
			return err
		}
		if part.FileName() != "" {
			content = fmt.Appendf(nil, "%x", sha256.Sum256(content))
		}
		p.Fields.Add(part.FormName(), string(content))
	}
}

// addXML adds elements and attributes by their path below the root, without namespaces.
func (p Params) addXML() {
	d := xml.NewDecoder(bytes.NewReader(p.Body))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // keys are ASCII
	var open []string
	for token, err := d.Token(); err == nil; token, err = d.Token() {
		switch token := token.(type) {
		case xml.StartElement:
			name := ""
			if len(open) > 0 {
				name = within(open[len(open)-1], token.Name.Local)
			}
			if len(name) > maxName {
				return
			}
			open = append(open, name)
			for _, a := range token.Attr {
				p.Fields.Add(within(name, a.Name.Local), a.Value)
			}
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			if text := bytes.TrimSpace(token); len(text) > 0 && len(open) > 0 {
				p.Fields.Add(open[len(open)-1], string(text))
			}
		}
	}
}
