package effect

import (
	"crypto"
	_ "crypto/md5"    // for hashes
	_ "crypto/sha1"   // the same
	_ "crypto/sha256" // the same
	_ "crypto/sha512" // the same
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"index/suffixarray"
	"reflect"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// document is the body of a request or of an answer, or a row.
type document struct {
	text     string
	flat     values
	members  map[string][]path
	digests  map[string]bool // see hasDigest
	hashed   []string        // see Window.Hashed
	split    *document       // see parts
	searches int
	suffixes *suffixarray.Index
}

func (d *document) values() values {
	if d.flat == nil {
		d.flat = delta.Flatten([]byte(d.text))
	}
	return d.flat
}

// hasMember reports whether a text is one of the values.
func (d *document) hasMember(text string) bool { return d.pathsOf(text) != nil }

// pathsOf lists the first few members with a value. A long list of equal values must not cost quadratic time.
func (d *document) pathsOf(text string) []path {
	const most = 8
	if d.members == nil {
		d.members = map[string][]path{}
		for _, at := range d.values().Paths() {
			if member := d.flat[at]; len(d.members[member]) < most {
				d.members[member] = append(d.members[member], at)
			}
		}
	}
	return d.members[text]
}

func (d *document) contains(text string) bool {
	const scans = 256 // cost about as much as the suffix array
	if d.searches++; d.searches <= scans || text == "" {
		return strings.Contains(d.text, text)
	}
	if d.suffixes == nil {
		d.suffixes = suffixarray.New([]byte(d.text))
	}
	return len(d.suffixes.Lookup([]byte(text), 1)) > 0
}

func (d *document) isOneWord() bool {
	return len(d.values()) == 0 && !strings.ContainsAny(strings.TrimSpace(d.text), " <")
}

// forms lists the texts as which a service may store an answer.
func (d *document) forms() []string {
	answer := strings.TrimSpace(d.text)
	return []string{answer, hex.EncodeToString([]byte(answer)), base64.StdEncoding.EncodeToString([]byte(d.text))}
}

// finder returns a function that reports whether a row has the whole answer.
func (d *document) finder() func(row string) bool {
	var document any
	if json.Unmarshal([]byte(d.text), &document) != nil {
		document = nil
	}
	forms := d.forms()
	return func(row string) bool { return forms[0] != "" && hasAnswer(delta.Read([]byte(row)), document, forms, 0) }
}

// hasAnswer reports whether a member of an object is an answer, as a document or in one of its written forms.
func hasAnswer(object delta.Node, document any, forms []string, depth int) bool {
	for _, member := range object.Members {
		if slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(member.Text(), form) }) {
			return true
		}
		inner := member.Unwrap()
		if inner.IsDocument() && depth < delta.Deepest && (isDocument(inner, document) || hasAnswer(inner, document, forms, depth+1)) {
			return true
		}
	}
	return false
}

func isDocument(member delta.Node, document any) bool {
	var value any
	return document != nil && json.Unmarshal([]byte(member.JSON()), &value) == nil && reflect.DeepEqual(value, document)
}

var hashes = []crypto.Hash{crypto.MD5, crypto.SHA1, crypto.SHA256, crypto.SHA512}

// tells reports whether an answer has a value, or the token whose hash that value is.
func (d *document) tells(value string) bool {
	return d.mentions(value) || d.hasDigest(value) || slices.Contains(d.hashed, value)
}

// HashesOf lists the values that some changes have written, and that are the hash of a word in a text. A header may hold
// a secret, so no window keeps it.
func HashesOf(text string, changes []Change) (found []string) {
	words, _ := json.Marshal(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \n;,=/?&\"", r) })) // any texts can be
	told := document{text: string(words)}
	for _, c := range changes {
		for _, u := range delta.Of(c.Old, c.New) {
			if told.hasDigest(u.New) {
				addLine(&found, u.New)
			}
		}
	}
	return found
}

func (d *document) hasDigest(value string) bool {
	if len(value) < crypto.MD5.Size() { // no hash is shorter
		return false
	}
	if d.digests == nil {
		d.digests = map[string]bool{}
		for _, member := range d.values() {
			for _, hash := range hashes {
				h := hash.New()
				h.Write([]byte(member))
				sum := h.Sum(nil)
				for _, encode := range []func([]byte) string{hex.EncodeToString, base64.RawStdEncoding.EncodeToString, base64.RawURLEncoding.EncodeToString} {
					d.digests[encode(sum)] = true
				}
			}
		}
	}
	return d.digests[strings.TrimRight(strings.TrimPrefix(value, `\x`), "=")]
}

// mentions reports whether a document has a value: as a member, or, if it is too long for chance, within a text.
func (d *document) mentions(value string) bool {
	const longEnough = 6
	if len(value) >= longEnough || value == strings.TrimSpace(d.text) {
		return d.contains(value)
	}
	return d.hasMember(value)
}
