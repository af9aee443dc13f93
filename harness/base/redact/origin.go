package redact

import (
	"encoding/binary"
	"encoding/hex"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/google/uuid"
)

const word = `(?:[a-z]{1,15}|[A-Z]{1,15}|[a-z]{0,15}(?:[A-Z][a-z]{2,15})+)`

// ordinary matches the settings that are no secrets, and that reports and verdicts need as they are.
var ordinary = regexp.MustCompile(`^(?:` + strings.Join([]string{
	`[\d.,:/ TZ+-]+`, // numbers, dates, versions and IP addresses
	`[./]*` + word + `(?:[_./, ]+` + word + `)*/?(?::\d+)?`, // names of tables, events, files and hosts
	`[a-z-]{1,19}`,
}, "|") + `)$`)

// generated matches a run of letters and digits that no person has made up.
var generated = regexp.MustCompile(`[A-Za-z]\d+[A-Za-z]\w{6}|\w{6}[A-Za-z]\d+[A-Za-z]|\w{3}[A-Za-z]\d+[A-Za-z]\w{3}`)

// Configured returns what is secret in a value that the user has written for this service, whatever its name: all but
// ordinary settings.
func Configured(value string) []string {
	return secretParts(value, func(part string) bool { return !ordinary.MatchString(part) })
}

// Inherited is Configured for a variable of the whole environment. Most of those describe the machine, so only what looks
// generated is secret.
func Inherited(value string) []string {
	return secretParts(value, func(part string) bool { return part[0] != '/' && generated.MatchString(part) })
}

// secretParts takes a URL apart, since its host tells the reader which server is meant. Learn finds its password.
func secretParts(value string, isSecret func(string) bool) (secrets []string) {
	_, value = cutScheme(value)
	parts := []string{value}
	if u, err := url.Parse(value); err == nil && u.Host != "" {
		parts = append(strings.Split(u.Path, "/"), QueryValues(value)...)
	}
	for _, part := range parts {
		if Distinctive(part) && !strings.Contains(part, "{{") && isSecret(part) {
			secrets = append(secrets, part)
		}
	}
	return secrets
}

// QueryValues are the values in the query of a path or a URL, as they are written.
func QueryValues(address string) (values []string) {
	_, query, _ := strings.Cut(address, "?")
	for pair := range strings.SplitSeq(query, "&") {
		values = append(values, pair[strings.Index(pair, "=")+1:])
	}
	return values
}

// MayBeToken reports whether a value without a name may be a credential, such as a part of the path of a webhook. It
// looks generated, and has the form of no usual id.
func MayBeToken(value string) bool {
	return len(Inherited(value)) > 0 && uuid.Validate(value) != nil && !isObjectID(value, time.Now())
}

// isObjectID reports whether a value is an id of MongoDB: 12 bytes in hexadecimal, of which the first four are the second
// in which it was made. Most random secrets of that length would have a time before MongoDB, or in the future.
func isObjectID(value string, now time.Time) bool {
	const size, firstYear = 12, 2009
	id, err := hex.DecodeString(value)
	if err != nil || len(id) != size {
		return false
	}
	made := time.Unix(int64(binary.BigEndian.Uint32(id)), 0)
	return made.Year() >= firstYear && made.Before(now.AddDate(0, 0, 1))
}
