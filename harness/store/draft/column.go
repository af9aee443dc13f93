package draft

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Column is what a catalog says of one.
type Column struct {
	Table, Name, Quoted  string // Table is as statements name it
	Kind                 Kind
	Type                 string   // for the driver itself
	Size                 int      // the characters of a text, or the digits before the point of a number; 0 for many
	Required, Counted    bool     // an INSERT must name it; the database numbers it
	Key                  bool     // it is part of the primary key; only Named needs that
	Allowed              []string // the labels of its enum, or the texts in its CHECK
	Parent, ParentColumn string   // of its foreign key
}

// Kind is a family of types.
type Kind int

// The kinds of columns.
const (
	Text Kind = iota // also each type without a kind of its own
	Number
	Boolean
	Time
	Document // JSON, or an array
	UUID
)

// kinds has the names of types in MySQL and SQLite. The first match counts.
var kinds = []struct {
	names *regexp.Regexp
	kind  Kind
}{
	{regexp.MustCompile(`(?i)^(bool|tinyint\(1\)|bit\(1\))`), Boolean},
	{regexp.MustCompile(`(?i)^((tiny|small|medium|big)?int|dec|num|real|float|double)`), Number},
	{regexp.MustCompile(`(?i)^(date|time)`), Time},
	{regexp.MustCompile(`(?i)^json`), Document},
	{regexp.MustCompile(`(?i)^(uuid|(var)?char\(36\))`), UUID},
}

// KindOf reads a type as a CREATE TABLE has it.
func KindOf(definition string) Kind {
	for _, k := range kinds {
		if k.names.MatchString(definition) {
			return k.kind
		}
	}
	return Text
}

var (
	// mustMatch names the columns that services compare with a field of the request.
	mustMatch = regexp.MustCompile(`(?i).id$|currency`)
	// usedUp names the columns from which each request takes something.
	usedUp   = regexp.MustCompile(`(?i)balance|stock|quantity|qty|avail|remaining|credit|capacity|seats|limit|funds|inventory|on_?hand|^amount`)
	setAside = regexp.MustCompile(`(?i)reserved|held|hold|locked|frozen|pending|used|sold|booked|^min`)
)

func (c Column) isUsedUp() bool {
	return c.Kind == Number && c.Parent == "" && usedUp.MatchString(c.Name) && !setAside.MatchString(c.Name)
}

// invent makes up the literal for the row with a number; "" leaves the column to its default.
func (c Column) invent(n int) string {
	name := strings.ToLower(c.Name)
	switch {
	case c.isUsedUp():
		return c.plenty()
	case !c.Required:
		return ""
	case len(c.Allowed) > 0:
		return Quote(c.Allowed[max(0, slices.IndexFunc(c.Allowed, func(s string) bool { return strings.EqualFold(s, "active") }))])
	case c.Kind == Number && setAside.MatchString(name):
		return "0"
	case c.Kind == Number:
		return strconv.Itoa(n)
	case c.Kind == Boolean:
		return strconv.FormatBool(strings.Contains(name, "active") || strings.Contains(name, "enabled"))
	case c.Kind == Time && (strings.HasPrefix(name, "created") || strings.HasPrefix(name, "updated")):
		return "CURRENT_TIMESTAMP"
	case c.Kind == Time:
		return "'2037-12-31 00:00:00'" // a TIMESTAMP of MySQL ends in 2038
	case c.Kind == Document:
		return "'{}'"
	case c.Kind == UUID:
		return fmt.Sprintf("'00000000-0000-4000-8000-%012d'", n)
	case strings.Contains(name, "mail"):
		return fmt.Sprintf("'test%d@example.com'", n)
	case strings.Contains(name, "currency"):
		return "'USD'"
	case name == "status":
		return "'active'"
	}
	text := fmt.Sprint("test", n)
	if c.Size > 0 {
		text = text[max(0, len(text)-c.Size):]
	}
	return Quote(text)
}

// plenty is about half of what a numeric column holds, so that a whole test can take from it or add to it.
func (c Column) plenty() string {
	digits := 11
	if c.Size > 0 {
		digits = min(digits, c.Size)
	}
	return "5" + strings.Repeat("0", digits-1)
}

func (c Column) literal(text string) string {
	_, err := strconv.ParseInt(text, 10, 64)
	if c.Kind == Number && err == nil || c.Kind != Text && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")) {
		return text
	}
	return Quote(text)
}

// Quote makes a literal of a text.
func Quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

var labels = regexp.MustCompile(`'(\w+)'`)

// Labels are the words in quotes of an enum or a CHECK.
func Labels(definition string) (words []string) {
	for _, m := range labels.FindAllStringSubmatch(definition, -1) {
		words = append(words, m[1])
	}
	return words
}

// plain is a name without the differences between its spellings, as in user_id and userId.
func plain(name string) string {
	return strings.ToLower(strings.NewReplacer("_", "", "-", "", `"`, "").Replace(name))
}
