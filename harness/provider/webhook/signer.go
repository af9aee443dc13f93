// Package webhook signs requests as the senders of webhooks do.
package webhook

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
)

// Signer signs with an HMAC. Its zero value signs nothing.
type Signer struct {
	Sender string `yaml:"sender"` // stripe, github, shopify, standard, svix, slack or paddle; hmac for any other
	Secret string `yaml:"secret"` // as the service is given it

	Headers  map[string]string `yaml:"headers"`  // hmac: headers with {{signature}} and {{time}}, in seconds since 1970
	Signs    string            `yaml:"signs"`    // hmac: the signed text, with {{body}}, {{time}}, {{key}} and {{header:NAME}}; default {{body}}
	Hash     string            `yaml:"hash"`     // hmac: sha1, sha256 or sha512; default sha256
	Encoding string            `yaml:"encoding"` // hmac: hex or base64; default hex
}

var (
	hashes    = map[string]func() hash.Hash{"": sha256.New, "sha1": sha1.New, "sha256": sha256.New, "sha512": sha512.New}
	encodings = map[string]func([]byte) string{
		"": hex.EncodeToString, "hex": hex.EncodeToString, "base64": base64.StdEncoding.EncodeToString,
	}
)

// signedField is a placeholder of the signed text.
var signedField = regexp.MustCompile(`\{\{(body|time|header:[\w-]+)\}\}`)

// Active reports whether requests are signed.
func (s Signer) Active() bool { return s.Sender != "" }

// Sign adds the signature of a body at a time to the other headers of its request. The signer must be valid.
func (s Signer) Sign(h http.Header, body []byte, at time.Time) {
	if !s.Active() {
		return
	}
	form, seconds := s, strconv.FormatInt(at.Unix(), 10)
	if known, found := senders[s.Sender]; found {
		form = known.form
		if id := h.Get(known.id.Header); known.sameID != "" && id != "" && h.Get(known.sameID) == "" {
			h.Set(known.sameID, id)
		}
	}
	key, _ := s.key()
	mac := hmac.New(hashes[form.Hash], key)
	values := map[string]string{"{{body}}": string(body), "{{time}}": seconds}
	mac.Write([]byte(signedField.ReplaceAllStringFunc(cmp.Or(form.Signs, "{{body}}"), func(field string) string {
		if name, isHeader := strings.CutPrefix(field, "{{header:"); isHeader {
			return h.Get(strings.TrimSuffix(name, "}}"))
		}
		return values[field]
	})))
	sent := strings.NewReplacer("{{signature}}", encodings[form.Encoding](mac.Sum(nil)), "{{time}}", seconds)
	for name, value := range form.Headers {
		h.Set(name, sent.Replace(value))
	}
}

func (s Signer) key() ([]byte, error) {
	if senders[s.Sender].encodedSecret {
		return base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.TrimPrefix(s.Secret, "whsec_"), "="))
	}
	return []byte(s.Secret), nil
}

// Validate refuses a signer that cannot sign. The error begins with the field, and never quotes the secret.
func (s Signer) Validate() error {
	_, known := senders[s.Sender]
	ownForm := len(s.Headers) > 0 || s.Signs+s.Hash+s.Encoding != ""
	switch _, err := s.key(); {
	case s.Sender+s.Secret == "" && !ownForm:
		return nil
	case !known && s.Sender != general:
		names := strings.Join(slices.Sorted(maps.Keys(senders)), ", ")
		return fmt.Errorf("sender: %q is unknown; write one of %s, or %s for any other", s.Sender, names, general)
	case s.Secret == "":
		return errors.New("secret: missing; write the secret with which the service verifies signatures")
	case err != nil:
		return errors.New("secret: it is not base64; write it as the sender shows it, with or without whsec_")
	case known && ownForm:
		return fmt.Errorf("sender: %s has its own headers, signs, hash and encoding; leave them out, or write %s", s.Sender, general)
	case known:
		return nil
	}
	return s.validateForm()
}

func (s Signer) validateForm() error {
	filled := strings.NewReplacer("{{signature}}", "", "{{time}}", "")
	sent := false
	for _, name := range slices.Sorted(maps.Keys(s.Headers)) {
		value := s.Headers[name]
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) || strings.Contains(filled.Replace(value), "{{") {
			return fmt.Errorf("headers: %q cannot be sent; write a name, and one line with {{signature}} or {{time}}", name)
		}
		sent = sent || strings.Contains(value, "{{signature}}")
	}
	switch {
	case !sent:
		return errors.New(`headers: none has the signature; write one such as {X-Signature: "{{signature}}"}`)
	case strings.Contains(signedField.ReplaceAllString(s.Signs, ""), "{{"):
		return fmt.Errorf("signs: %q has an unknown placeholder; write {{body}}, {{time}}, {{header:NAME}}, "+
			"or {{key}} if the key is in a header", s.Signs)
	case hashes[s.Hash] == nil:
		return fmt.Errorf("hash: %q is unknown; write sha1, sha256 or sha512", s.Hash)
	case encodings[s.Encoding] == nil:
		return fmt.Errorf("encoding: %q is unknown; write hex or base64", s.Encoding)
	}
	return nil
}
