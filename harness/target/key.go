package target

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"
)

// Key says how the idempotency key is sent.
type Key struct {
	In        KeyPlace  `yaml:"in"`        // header, body, path, query or form; none if the request or its setup names the operation; default header
	Name      string    `yaml:"name"`      // of the member of the JSON body, such as payment.reference, or of the parameter of the query or the form
	Shared    bool      `yaml:"shared"`    // a key that was used at one endpoint is used at all of them
	Header    string    `yaml:"header"`    // default Idempotency-Key
	Format    KeyFormat `yaml:"format"`    // default: the profile's, or uuid4
	Malformed string    `yaml:"malformed"` // header value that is not a valid key; default: one that is invalid for the format

	Value string `yaml:"value"` // the key with which the request is known to work; new keys are used only if they do the same work
}

// KeyPlace is the part of a request that holds the key.
type KeyPlace string

// The places of keys.
const (
	KeyInHeader KeyPlace = "header"
	KeyInBody   KeyPlace = "body"
	KeyInPath   KeyPlace = "path" // where request.path has {{key}}
	KeyInQuery  KeyPlace = "query"
	KeyInForm   KeyPlace = "form" // URL-encoded or multipart
	KeyInNone   KeyPlace = "none" // the key only makes the values of placeholders
)

// KeyFormat is how a key is spelled.
type KeyFormat string

// The formats of keys.
const (
	KeyUUID4  KeyFormat = "uuid4"
	KeyUUID7  KeyFormat = "uuid7"
	KeyOpaque KeyFormat = "opaque" // 24 letters and digits
	KeyQuoted KeyFormat = "quoted" // a UUID in quotation marks, as a structured field
)

// KeyBytes are the random bytes that a key is made from. Equal bytes make equal keys.
type KeyBytes [16]byte

// NewKey makes a key that was never used.
func (k Key) NewKey() string {
	var b KeyBytes
	_, _ = rand.Read(b[:]) // never fails
	return k.Of(b)
}

// firstUUID7 is the earliest time in a version 7 key. It is a constant, so that a seed makes the same keys again.
var firstUUID7 = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

const opaqueAlphabet = "abcdefghijklmnopqrstuvwxyz234567"

// Of makes a key.
func (k Key) Of(b KeyBytes) string {
	switch k.Format {
	case KeyOpaque:
		var out [24]byte
		for i := range out {
			out[i] = opaqueAlphabet[(b[i%16]^b[(i*7+i/16)%16]>>3)&31]
		}
		return string(out[:])
	case KeyUUID7:
		at := firstUUID7.Add(time.Duration(binary.BigEndian.Uint32(b[2:6])) * time.Millisecond)
		binary.BigEndian.PutUint64(b[:8], uint64(at.UnixMilli())<<16|uint64(b[6])<<8|uint64(b[7]))
		b[6] = b[6]&0x0f | 0x70
	default:
		b[6] = b[6]&0x0f | 0x40
	}
	b[8] = b[8]&0x3f | 0x80
	return uuid.UUID(b).String()
}

// IsUUID says whether keys are UUIDs, which have several spellings.
func (k Key) IsUUID() bool { return k.Format == KeyUUID4 || k.Format == KeyUUID7 }

// HeaderValue is a key as it is sent, in whatever place.
func (k Key) HeaderValue(key string) string {
	if k.Format == KeyQuoted {
		return `"` + key + `"`
	}
	return key
}

// MalformedValue is a header value that is not a valid key. It differs for each key, unless the file states one without {{unique}}.
func (k Key) MalformedValue(key string) string {
	switch {
	case k.Malformed != "":
		t, _ := parseTemplate(k.Malformed, bodyFields) // validate has parsed it before
		return string(t.fill(nil, Values{Key: key}))
	case k.Format == KeyOpaque:
		return Token(key) + strings.Repeat("k", 288)
	case k.Format == KeyQuoted:
		return `"unterminated-` + Token(key)
	}
	return "not-a-uuid-" + Token(key)
}

// Place puts a key into the path or the body of a request, unless it is sent in a header. sent are its values as they are sent: none leaves the key
// out. A key that is in its place already is replaced. It reports false if the request has no place for such a key.
func (k Key) Place(path string, body []byte, sent []string) (newPath string, newBody []byte, placed bool) {
	value := strings.Join(sent, "")
	switch k.In {
	case KeyInBody:
		if len(sent) > 1 || !k.fitsInto(body) {
			return path, body, false
		}
		object, err := bytes.TrimSpace(body), error(nil)
		before, after, _ := bytes.Cut(body, object) // sjson may drop white space
		switch {
		case len(sent) > 0 && object[0] == '[':
			object, err = sjson.SetBytes(k.withFurtherKeys(object, value), k.Name, value)
		case len(sent) > 0:
			object, err = sjson.SetBytes(object, k.Name, value)
		case object[0] == '[' && !strings.Contains(k.Name, "."): // the later arguments keep their places
			object, err = sjson.SetBytes(object, k.Name, nil)
		default:
			object, err = sjson.DeleteBytes(object, k.Name)
		}
		return path, slices.Concat(before, object, after), err == nil
	case KeyInPath:
		return strings.ReplaceAll(path, keyField, url.PathEscape(value)), body, len(sent) < 2
	case KeyInQuery:
		before, query, _ := strings.Cut(path, "?")
		return strings.TrimSuffix(before+"?"+withPairs(query, k.Name, sent), "?"), body, true
	case KeyInForm:
		if bytes.Contains(body, []byte("--"+boundary)) {
			return path, []byte(withParts(string(body), k.Name, sent)), true
		}
		return path, []byte(withPairs(string(body), k.Name, sent)), true
	}
	return path, body, true
}

// withPairs gives a name these values in a query or a URL-encoded form, and no others.
func withPairs(encoded, name string, values []string) string {
	pairs := slices.DeleteFunc(strings.Split(encoded, "&"), func(pair string) bool {
		written, _, _ := strings.Cut(pair, "=")
		return pair == "" || written == name || written == url.QueryEscape(name)
	})
	for _, value := range values {
		pairs = append(pairs, url.QueryEscape(name)+"="+url.QueryEscape(value))
	}
	return strings.Join(pairs, "&")
}

// withParts is withPairs for a body that multipartBody has made.
func withParts(body, name string, values []string) string {
	head := "\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n"
	parts := slices.DeleteFunc(strings.Split(body, "--"+boundary), func(p string) bool { return strings.HasPrefix(p, head) })
	for _, value := range values {
		parts = slices.Insert(parts, len(parts)-1, head+value+"\r\n")
	}
	return strings.Join(parts, "--"+boundary)
}

// keyField is where a path takes the key.
const keyField = "{{key}}"

// fitsInto reports whether a body has a place for the key. In an array, such as a batch or a list of arguments, the
// name must begin with the number of an element: 0.request_id.
func (k Key) fitsInto(body []byte) bool {
	if isObject(body) {
		return true
	}
	first, _, isInside := strings.Cut(k.Name, ".")
	if _, err := strconv.ParseUint(first, 10, 32); err != nil || !json.Valid(body) {
		return false
	}
	list := gjson.ParseBytes(body)
	element := list.Get(first)
	return list.IsArray() && element.Exists() && (element.Type == gjson.JSON) == isInside
}

func isObject(body []byte) bool {
	return bytes.HasPrefix(bytes.TrimSpace(body), []byte("{")) && json.Valid(body)
}

// Token is the value of {{unique}} in requests under a key: its last twelve characters.
func Token(key string) string { return key[max(0, len(key)-12):] }
