package service

import (
	"fmt"
	"regexp"

	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// word is a part of a call that may be another form of a name.
var word = regexp.MustCompile(`[0-9A-Za-z_-]{12,}`)

// Identify returns a function that finds the name of the request to which a text of a call belongs. The text contains the name as it is, hashed or without
// hyphens.
func (o Owners) Identify() func(text string) string {
	lengths, other := o.lengths(), o.newKeyMatcher()
	return func(text string) string {
		if name := o.find(text, lengths); o[name] != nil {
			return name
		}
		for _, w := range word.FindAllString(text, -1) {
			if name := other.names[w]; name != "" {
				return name
			}
		}
		return ""
	}
}

// UnclearCalls asks what another service does with calls that one request has made several times.
func UnclearCalls(list []httpwire.Unclear) (lines []string) {
	for _, u := range list {
		lines = append(lines, fmt.Sprintf("a request made the call %s at %s several times, each time with the same %s.\n"+
			"If that service executes only one of them, write calls: {%s: {…, key: %s}}. If it executes each one, write key: none", u.Kind, u.Service, u.Field, u.Service, u.Field))
	}
	return lines
}
