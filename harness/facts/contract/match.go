package contract

import (
	"cmp"
	"fmt"
	"html"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// Match describes answers. All of its conditions must hold. In a value, * stands for any text.
type Match struct {
	Status   int               `json:"status,omitempty" yaml:"status,omitempty"`
	Header   map[string]string `json:"header,omitempty" yaml:"header,omitempty"`     // values by the header's name
	JSON     map[string]string `json:"json,omitempty" yaml:"json,omitempty"`         // values by member, such as errors.0.code; null: it has none
	Redirect string            `json:"redirect,omitempty" yaml:"redirect,omitempty"` // the page, with or without its query
	Body     string            `json:"body,omitempty" yaml:"body,omitempty"`         // the whole text
}

func (m Match) conditions() int {
	return min(m.Status, 1) + len(m.Header) + len(m.JSON) + min(len(m.Redirect), 1) + min(len(m.Body), 1)
}

func (m Match) matches(a Received) bool {
	if m.Status != 0 && m.Status != a.Status {
		return false
	}
	for name, want := range m.Header {
		if value := a.header(name); (value == "") != (want == "") || !glob(want, value) {
			return false
		}
	}
	for path, want := range m.JSON {
		value := gjson.GetBytes(a.Body, path)
		if value.Type == gjson.Null {
			if want != "" && want != "null" {
				return false
			}
		} else if !glob(want, value.String()) && want != value.Raw {
			return false
		}
	}
	if m.Body != "" && !m.matchesBody(strings.TrimSpace(string(a.Body))) {
		return false
	}
	if m.Redirect == "" {
		return true
	}
	page := a.page()
	return page != nil && slices.ContainsFunc([]string{page.String(), page.RequestURI(), page.Path},
		func(spelled string) bool { return glob(m.Redirect, spelled) })
}

// matchesBody takes the entities of HTML as they were sent, or as people read them.
func (m Match) matchesBody(text string) bool {
	return glob(m.Body, text) || glob(m.Body, html.UnescapeString(text))
}

// page is where a redirect leads; nil for other answers.
func (a Received) page() *url.URL {
	if a.Status/100 != 3 {
		return nil
	}
	page, err := url.Parse(a.header("Location"))
	if err != nil {
		return &url.URL{Path: a.header("Location")}
	}
	return page
}

// glob reports whether a text fits a pattern in which only * is special.
func glob(pattern, text string) bool {
	pieces := strings.Split(pattern, "*")
	if len(pieces) == 1 {
		return pattern == text
	}
	text, found := strings.CutPrefix(text, pieces[0])
	for i := 1; found && i < len(pieces)-1; i++ {
		_, text, found = strings.Cut(text, pieces[i])
	}
	return found && strings.HasSuffix(text, pieces[len(pieces)-1])
}

// Bounds that keep a proposed match on one line.
const (
	proposedMembers = 3
	proposedBytes   = 60
)

// propose writes a match for an answer and its like, in YAML. It names what tells the answer from the controls.
func (m *Meanings) propose(a Received) string {
	if page := a.page(); page != nil {
		return fmt.Sprintf("{redirect: %q}", generalize(page.RequestURI()))
	}
	parts, controls := partsOf(a), m.Controls[a.Route]
	if text := parts[bodyPart]; text != "" {
		return m.proposePage(a, text)
	}
	var members []string
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		path, isMember := strings.CutPrefix(name, memberPart)
		usual := slices.ContainsFunc(controls, func(s shape) bool { return s[name].allows(parts[name]) })
		if !isMember || usual {
			continue
		}
		members = append(members, fmt.Sprintf("%q: %s", path, generalizeValue(gjson.GetBytes(a.Body, path))))
	}
	// A number may be an id or a time. It is named only if there is no other.
	if stable := slices.DeleteFunc(slices.Clone(members), endsInNumber); len(stable) > 0 {
		members = stable
	}
	if len(members) == 0 && len(controls) > 0 {
		for _, name := range slices.Sorted(maps.Keys(controls[0])) {
			if path, isMember := strings.CutPrefix(name, memberPart); isMember && parts[name] == "" {
				members = append(members, fmt.Sprintf("%q: null", path))
			}
		}
	}
	if len(members) == 0 {
		return fmt.Sprintf("{status: %d}", a.Status)
	}
	slices.SortStableFunc(members, func(a, b string) int { return cmp.Compare(strings.Count(a, "*"), strings.Count(b, "*")) })
	return fmt.Sprintf("{status: %d, json: {%s}}", a.Status, strings.Join(members[:min(len(members), proposedMembers)], ", "))
}

func endsInNumber(text string) bool { return strings.TrimRight(text, "0123456789") != text }

// generalize makes a short pattern of a text, without its ids and numbers.
func generalize(text string) string {
	text = string(maskWordsWithDigits(text))
	if len(text) > proposedBytes {
		text = strings.ToValidUTF8(text[:proposedBytes], "") + "*"
	}
	return text
}

// generalizeValue writes a JSON value for a match, with a text as its pattern.
func generalizeValue(value gjson.Result) string {
	if value.Type == gjson.String {
		return fmt.Sprintf("%q", generalize(value.Str))
	}
	return value.Raw
}
