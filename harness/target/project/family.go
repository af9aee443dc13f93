package project

import (
	"regexp"
	"slices"
	"strings"
)

// Family is the variables that describe one server together, such as DB_HOST, DB_PORT and DB_USER.
type Family struct {
	Prefix, Suffix string
	word           string // between them, in the variable that has shown the family
}

// spellings are the words for each part of a family.
var spellings = map[string][]string{
	"url":      {"URL", "URI", "DSN", "ADDRESS", "ADDR"},
	"host":     {"HOST", "HOSTNAME", "SERVER"},
	"port":     {"PORT"},
	"user":     {"USER", "USERNAME", "USER_NAME"},
	"password": {"PASSWORD", "PASS", "PASSWD", "PWD"},
	"name":     {"DATABASE", "NAME", "DB", "DBNAME", "DB_NAME", "DATABASE_NAME"},
	"driver":   {"CONNECTION", "DIALECT", "DRIVER", "ENGINE", "CLIENT", "TYPE", "ADAPTER"},
}

var member = regexp.MustCompile(`(?i)^(.+)(` +
	strings.Join(slices.Concat(spellings["url"], spellings["host"], spellings["port"]), "|") + `)(_\w+|\d*)$`)

// FamilyOf returns the family of a variable, and its part in it: url, host or port. Both are zero for any other name.
func FamilyOf(name string) (_ Family, part string) {
	if m := member.FindStringSubmatch(name); m != nil {
		for part, words := range spellings {
			if slices.Contains(words, strings.ToUpper(m[2])) {
				return Family{m[1], m[3], m[2]}, part
			}
		}
	}
	return Family{}, ""
}

// Names are those that a part may have, the usual one first.
func (f Family) Names(part string) (names []string) {
	for _, word := range spellings[part] {
		switch f.word {
		case "":
			return nil
		case strings.ToUpper(f.word):
		case strings.ToLower(f.word):
			word = strings.ToLower(word)
		default:
			word = word[:1] + strings.ToLower(word[1:])
		}
		names = append(names, f.Prefix+word+f.Suffix)
	}
	return names
}

// Value is the first that a part has among some variables; "" for none.
func (f Family) Value(part string, values map[string]string) string {
	for _, name := range f.Names(part) {
		if values[name] != "" {
			return values[name]
		}
	}
	return ""
}
