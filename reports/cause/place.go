package cause

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Location is where the code sends a statement.
type Location verdict.CodePlace

// String is the file with its line, or else the handler.
func (p Location) String() string {
	if p.Line > 0 {
		return fmt.Sprintf("%s:%d", p.File, p.Line)
	}
	return cmp.Or(p.File, p.Handler)
}

var (
	textOrComment = regexp.MustCompile(`'(?:[^']|'')*'|(?s:/\*.*?\*/)`)
	// tag is key='value' of sqlcommenter, or key:value of Rails' legacy format and marginalia.
	tag      = regexp.MustCompile(`(?:^|,)\s*(\w+)(?:='((?:[^'\\]|\\.)*)'|:([^,]*))`)
	location = regexp.MustCompile(`^(.+?):(\d{1,7})\b`)
)

// placeOf reads the comments of a statement. Its Location is empty if they name none.
func placeOf(sql string) (p Location) {
	tags := map[string]string{}
	for _, text := range textOrComment.FindAllString(sql, -1) {
		if !strings.HasPrefix(text, "/*") {
			continue
		}
		for _, m := range tag.FindAllStringSubmatch(text[2:len(text)-2], -1) {
			tags[m[1]] = strings.TrimSpace(m[3])
			if decoded, err := url.PathUnescape(strings.ReplaceAll(m[2], `\'`, "'")); err == nil && decoded != "" {
				tags[m[1]] = strings.Join(strings.FieldsFunc(decoded, func(c rune) bool { return !strconv.IsPrint(c) }), "")
			}
		}
	}
	p.File = tags["file"]
	p.Line, _ = strconv.Atoi(tags["line"])
	if m := location.FindStringSubmatch(cmp.Or(tags["source_location"], p.File, tags["line"])); m != nil {
		p.File = m[1]
		p.Line, _ = strconv.Atoi(m[2])
	}
	if p.File == "" {
		p.Line = 0
	}
	p.Handler = cmp.Or(strings.Trim(tags["controller"]+"#"+tags["action"], "#"), tags["job"], tags["route"])
	return p
}

// LocationOf is empty for a step whose place in the code is not known.
func LocationOf(step schedule.Step) Location {
	if s := step.Source; s != nil {
		return Location{File: s.File, Line: s.Line, Text: s.Text, Caller: s.Caller}
	}
	return placeOf(step.SQL)
}

// PlacesOfWrites are the places of a schedule whose cause is not known.
func PlacesOfWrites(s *schedule.Schedule) []Location {
	var c Cause
	for i, taken := range s.Steps {
		if taken.Step.Writes {
			c.addPlace(i+1, taken.Step)
		}
	}
	return c.Places
}

// PlacesOfRepeated are the places at which a request writes some tables; those of all its writes if it names none.
func PlacesOfRepeated(steps []schedule.Step, tables []string) []Location {
	var named, all Cause
	for _, step := range steps {
		if !step.Writes {
			continue
		}
		all.addPlace(0, step)
		words := strings.FieldsFunc(step.SQL, func(c rune) bool { return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c) })
		if slices.ContainsFunc(tables, func(table string) bool { return slices.Contains(words, table) }) {
			named.addPlace(0, step)
		}
	}
	if named.Places == nil {
		return all.Places
	}
	return named.Places
}

// WithStep is String with the number of its step, as in "src/pay.js:12 (step 4)".
func (p Location) WithStep() string {
	if p.Step == 0 {
		return p.String()
	}
	return fmt.Sprintf("%s (step %d)", p, p.Step)
}

// mostPlaces is how many places a finding names.
const mostPlaces = 3

func (c *Cause) addPlace(number int, step schedule.Step) {
	p := LocationOf(step)
	p.Step = number
	if len(c.Places) < mostPlaces && p.String() != "" && !slices.ContainsFunc(c.Places, func(q Location) bool { return q.String() == p.String() }) {
		c.Places = append(c.Places, p)
	}
}

// Where names places in the code in one sentence; "" for none.
func Where(places []Location) string {
	var names []string
	for _, p := range places {
		names = append(names, p.WithStep())
	}
	if names == nil {
		return ""
	}
	return "In the code: " + strings.Join(names, ", ") + "."
}
