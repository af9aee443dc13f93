package redact

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A service may print any of its variables, such as DOOR_PIN=4815 or DB_PASSWORD=tulip. Rows and reports may need the
// same number or word for something else. So such a value is hidden in what the service prints, and only there. The
// name of its variable takes its place, which keeps the line readable.

// printed has the names of those variables by their values, for all services of this process.
var printed = struct {
	sync.RWMutex
	credentials, settings map[string]string
}{credentials: map[string]string{}, settings: map[string]string{}}

// AddVariables hides the credentials among the variables of a service, however short they are. ofFile says that an env
// file has the variables. Then logs hide its other values too, since a credential can have any name.
func (r *Redactor) AddVariables(variables map[string]string, ofFile bool) {
	var plain []string // such as the name of a database, which a password may repeat
	for name, value := range variables {
		if !r.namesCredential(name, value) {
			plain = append(plain, value)
		}
	}
	printed.Lock()
	defer printed.Unlock()
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		switch value := variables[name]; {
		case isSwitch.MatchString(value), slices.Contains(public, value), strings.Contains(value, "{{"):
		case r.namesCredential(name, value) && !slices.Contains(plain, value):
			printed.credentials[value] = name
			r.addCredential(value)
		case ofFile && len(value) > 2:
			printed.settings[value] = name
		}
	}
}

// isSwitch matches what turns a feature on or off, as in USE_TOKEN=1.
var isSwitch = regexp.MustCompile(`(?i)^(|.|true|false|yes|no|on|off|none|null)$`)

// namesCredential reports whether a variable has the name of a credential. A key that is a plain word names something,
// as in CACHE_KEY=orders.
func (r *Redactor) namesCredential(name, value string) bool {
	switch last := strings.ToLower(name[strings.LastIndex(name, "_")+1:]); last {
	case "key", "auth":
		return !isWordOrNumber.MatchString(value)
	case "pw", "salt":
		return true
	default:
		return r.secrecyOf(name) != nothing || slices.Contains(credentialNames, last)
	}
}

var isWordOrNumber = regexp.MustCompile(`^(?:[\d.]+|[A-Za-z_-]+)$`)

// addCredential hides a credential in all results too, unless these may need it as a word or a number.
func (r *Redactor) addCredential(value string) {
	if isWordOrNumber.MatchString(value) || value[0] == '/' { // a path names the file that has the credential
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.known.add(value); len(value) < shortest {
		r.known.short = append(slices.Clip(r.known.short), value)
	}
}

// Output hides the credentials of AddVariables in lines that a service has printed.
func Output(text string) string {
	printed.RLock()
	defer printed.RUnlock()
	return nameValues(text, printed.credentials)
}

// logLine is Output for a log that is saved. Nothing reads it but people, so it hides the other settings too.
func logLine(line string) string {
	printed.RLock()
	defer printed.RUnlock()
	return nameValues(nameValues(line, printed.credentials), printed.settings)
}

// nameValues writes ${NAME} for each value that stands in a text as a whole word. The longest values go first.
func nameValues(text string, names map[string]string) string {
	var found []string
	for value := range names {
		if strings.Contains(text, value) {
			found = append(found, value)
		}
	}
	if len(found) == 0 {
		return text
	}
	slices.SortFunc(found, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	e := editor{text: text}
	for at := 0; at < len(text); at++ {
		if value, is := wordAt(text, at, found); is {
			e.change(at, at+len(value), func(string) string { return "${" + names[value] + "}" })
			at += len(value) - 1
		}
	}
	return e.result()
}

// wordAt returns the first of some values that stands at a place of a text as a whole word.
func wordAt(text string, at int, values []string) (value string, found bool) {
	for _, value := range values {
		if strings.HasPrefix(text[at:], value) && isBorder(text, at) && isBorder(text, at+len(value)) {
			return value, true
		}
	}
	return "", false
}
