package redact

import (
	"slices"
	"strings"
)

// The usual names of credentials, normalized. They decide what is shown, never a verdict.
var (
	credentialEndings = []string{
		"password", "passwd", "passphrase", "passwordhash", "passworddigest", "passwordconfirmation", "secret", "token",
		"apikey", "accesskey", "privatekey", "secretkey", "secretkeybase", "signingkey", "sessionkey", "authorization",
		"cookie", "credential", "credentials", "signature", "cardnumber", "pwd", "passcode", "authkey", "subscriptionkey",
		"password1", "password2",
	}
	credentialNames = []string{"bearer", "jwt", "otp", "pass", "pin", "cvc", "cvv", "sig"}
)

// normalize appends a name in lower case, without separators: apiKey, api_key and Api-Key are one name.
func normalize(to []byte, name string) []byte {
	for i := range len(name) {
		if c := name[i]; isAlphanumeric(c) {
			to = append(to, c|0x20)
		} else if c >= 0x80 {
			to = append(to, c)
		}
	}
	return to
}

// secrecy says which values of a field are secret.
type secrecy int

const (
	nothing    secrecy = iota
	texts              // but no numbers: a token that is a number is a counter
	scalars            // texts and numbers
	everything         // also the members of an object
)

func (r *Redactor) secrecyOf(field string) secrecy {
	const longest = 256 // of a longer word, such as an encoded file, only the ending can say something
	var buffer [32]byte
	name := string(normalize(buffer[:0], field[max(0, len(field)-longest):]))
	switch {
	case name == "", field == "PWD", field == "OLDPWD": // working directories
		return nothing
	case slices.Contains(r.fields, name):
		return everything
	case strings.HasSuffix(name, "token"):
		return texts
	case slices.Contains(credentialNames, name):
		return scalars
	}
	for _, ending := range credentialEndings {
		if strings.HasSuffix(name, ending) {
			return scalars
		}
	}
	return nothing
}

// secrecyBelow is secrecyOf for a member whose name may say something only with its parent's, as in card.number.
func (r *Redactor) secrecyBelow(parent, name string) secrecy {
	if strings.EqualFold(name, "number") {
		return max(r.secrecyOf(name), r.secrecyOf(parent+name))
	}
	return r.secrecyOf(name)
}

// field redacts the value of a header, member or column.
func (p pass) field(name, value string) string {
	if p.secrecyOf(name) == nothing && (name == "" || !p.isTyped(name, value)) {
		return p.text(value)
	}
	if p.learning && strings.HasSuffix(strings.ToLower(name), "cookie") {
		for cookie := range strings.SplitSeq(value, ";") {
			if _, content, _ := strings.Cut(cookie, "="); Distinctive(content) {
				p.secret(content)
			}
		}
	}
	return p.credential(value)
}

// credential replaces a value but for its authentication scheme.
func (p pass) credential(value string) string {
	scheme, rest := cutScheme(value)
	if p.learning && strings.EqualFold(scheme, "basic ") {
		_, password, _ := strings.Cut(fromBase64(rest), ":")
		p.secret(password)
	}
	return scheme + p.secret(rest)
}

func cutScheme(value string) (scheme, rest string) {
	for _, scheme := range []string{"bearer ", "basic ", "token "} {
		if n := len(scheme); len(value) > n && strings.EqualFold(value[:n], scheme) {
			return value[:n], value[n:]
		}
	}
	return "", value
}
