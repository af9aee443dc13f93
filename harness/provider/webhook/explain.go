package webhook

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	digest  = regexp.MustCompile(`[0-9a-f]{40,128}|[A-Za-z0-9+/]{27,86}=+`)
	seconds = regexp.MustCompile(`\b1\d{9}\b`)
)

// signedTexts are the forms that Explain knows beside those of the senders.
var signedTexts = []string{"{{body}}", "{{time}}.{{body}}", "{{time}}:{{body}}", "{{time}}{{body}}", "{{time}}\n{{body}}", "{{body}}.{{time}}"}

// MayBeSigned reports whether a header other than the usual ones of a log-in has the form of a signature.
func MayBeSigned(h http.Header) bool { return len(signatureHeaders(h)) > 0 }

func signatureHeaders(h http.Header) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(h)), func(name string) bool {
		return name == "Authorization" || name == "Cookie" || !digest.MatchString(h.Get(name))
	})
}

// Explain finds the signer that makes the very headers of a request with one of some secrets; the zero Signer for none.
func Explain(h http.Header, body []byte, secrets []string) Signer {
	names, at := slices.Sorted(maps.Keys(h)), time.Time{}
	for _, name := range names {
		if n, err := strconv.ParseInt(seconds.FindString(h.Get(name)), 10, 64); err == nil && name != "Authorization" {
			at = time.Unix(n, 0)
		}
	}
	forms := formsOf(h, at)
	if known, _ := (Signer{}).Recognise(names); known.Active() {
		forms = slices.Insert(forms, 0, known)
	}
	for _, secret := range secrets {
		for _, s := range forms {
			s.Secret = secret
			if _, err := s.key(); err != nil {
				continue
			}
			signed := h.Clone()
			if s.Sign(signed, body, at); !slices.ContainsFunc(names, func(name string) bool { return signed.Get(name) != h.Get(name) }) {
				return s
			}
		}
	}
	return Signer{}
}

// formsOf lists the general signers whose headers look like some.
func formsOf(h http.Header, at time.Time) (forms []Signer) {
	now := strconv.FormatInt(at.Unix(), 10)
	for _, name := range signatureHeaders(h) {
		signature := digest.FindString(h.Get(name))
		s, size := Signer{Sender: general, Encoding: "hex"}, len(signature)/2
		if strings.HasSuffix(signature, "=") {
			s.Encoding, size = "base64", len(strings.TrimRight(signature, "="))*3/4
		}
		if s.Hash = map[int]string{20: "sha1", 32: "sha256", 64: "sha512"}[size]; s.Hash == "" {
			continue
		}
		s.Headers = map[string]string{}
		placeholders := strings.NewReplacer(signature, "{{signature}}", now, "{{time}}")
		for other := range h {
			if other == name || h.Get(other) == now {
				s.Headers[other] = placeholders.Replace(h.Get(other))
			}
		}
		for _, s.Signs = range signedTexts {
			if !at.IsZero() || s.Signs == signedTexts[0] {
				forms = append(forms, s)
			}
		}
	}
	return forms
}
