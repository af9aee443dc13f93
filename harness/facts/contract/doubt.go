package contract

import (
	"fmt"
	"html"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// An error can fit the controls too: a form shows its page again, or redirects as ever and leaves a message in the
// session. This file tells the successes that are known from those that are only guessed.

// executed is what the controls of a route were answered when they did their work.
type executed struct {
	Shapes   []shape  `json:"shapes"`
	Texts    []string `json:"texts,omitempty"`    // fingerprints of the texts in their pages
	Repeated []string `json:"repeated,omitempty"` // the same, for the pages of their repetitions
	Session  bool     `json:"session,omitempty"`  // the requests have a cookie
}

// LearnExecutions takes the answers under two keys. Only the first of each is known to be a success.
func LearnExecutions(m *Meanings, one, other []Received, withCookie bool) {
	if len(one) == 0 || len(other) == 0 {
		return
	}
	e := m.Executed[one[0].Route]
	e.Shapes = append(slices.Clip(e.Shapes), newShape(one[0], other[0]))
	e.Texts = addTexts(e.Texts, one[0], other[0])
	e.Repeated = addTexts(e.Repeated, slices.Concat(one[1:], other[1:])...)
	e.Session = withCookie
	all := map[string]executed{} // copies of the contract keep theirs
	maps.Copy(all, m.Executed)
	all[one[0].Route] = e
	m.Executed = all
}

func addTexts(known []string, answers ...Received) []string {
	known = slices.Clone(known)
	for _, a := range answers {
		for _, text := range textsBeyond(partsOf(a)[bodyPart]) {
			known = append(known, fingerprint(text))
		}
	}
	slices.Sort(known)
	return slices.Compact(known)
}

// textsBeyond lists the texts between the tags of a page, without those whose fingerprint is known.
func textsBeyond(page string, known ...string) (texts []string) {
	for _, text := range tags.Split(page, -1) {
		text = strings.TrimSpace(text)
		if text != "" && !slices.Contains(known, fingerprint(text)) {
			texts = append(texts, text)
		}
	}
	return texts
}

// setsCookie stands for a header whose value is a secret.
const setsCookie = "Set-Cookie: (not recorded)"

// NoteCookie adds to the recorded headers of a redirect that it sets a cookie, which may hold a message.
func NoteCookie(m *Meanings, lines []string, status int, header http.Header) []string {
	if status/100 != 3 || len(m.Executed) == 0 || header.Get("Set-Cookie") == "" {
		return lines
	}
	return append(lines, setsCookie)
}

// Doubt says why an answer that is read as a success may report an error.
type Doubt int

// The doubts.
const (
	NoDoubt         Doubt = iota
	LikeRepetition        // only repetitions got it, and these may have been refused
	MayHideError          // it has a text that no execution got, or a session may hold one
	PageForRedirect       // it is a page, and each execution was redirected
	DeclaredEither        // the target file says that an error looks the same
)

// AsksUser reports whether only the user knows if such an answer may come without its work.
func (d Doubt) AsksUser() bool { return d == LikeRepetition || d == MayHideError }

// DoubtAbout is NoDoubt for a declared success, and for a status such as 201, which no service sends with an error.
func DoubtAbout(m *Meanings, a Received) Doubt {
	e, known := m.Executed[a.Route]
	redirects := a.Status/100 == 3 && Success(a.Status)
	if !known || a.Status != http.StatusOK && !redirects || a.Marked || m.declared(a) != AnswerUnknown {
		return NoDoubt
	}
	if slices.ContainsFunc(m.SuccessOrError, func(match Match) bool { return match.matches(a) }) {
		return DeclaredEither
	}
	parts := partsOf(a)
	isSame := func(s shape) bool { return s.hasAllOf(parts) }
	hasBody := func(s shape) bool { return s[pathPart+"0"] == part{} }
	switch page := parts[bodyPart]; {
	case page != "" && !slices.ContainsFunc(e.Shapes, hasBody):
		return PageForRedirect
	case redirects && (e.Session || a.header("Set-Cookie") != ""):
		return MayHideError
	case slices.ContainsFunc(e.Shapes, isSame) && len(textsBeyond(page, e.Texts...)) == 0:
		return NoDoubt
	case slices.ContainsFunc(m.Controls[a.Route], isSame) && len(textsBeyond(page, e.Repeated...)) == 0:
		return LikeRepetition
	}
	return MayHideError
}

// hasAllOf reports whether an answer says nothing that the controls have not said. A word in a path, as in
// /orders/new, is not known to be one of their ids.
func (s shape) hasAllOf(parts map[string]string) bool {
	for name, value := range parts {
		isWord := s[name].Generated && strings.HasPrefix(name, pathPart) && !strings.ContainsAny(value, "0123456789")
		if isWord || !s[name].allows(value) {
			return false
		}
	}
	return true
}

// ExtendsSuccess reports whether an answer says all that the executions were told, whatever it adds.
func ExtendsSuccess(m *Meanings, a Received) bool {
	parts := partsOf(a)
	return slices.ContainsFunc(m.Executed[a.Route].Shapes, func(s shape) bool {
		for name, p := range s {
			value, has := parts[name]
			if !strings.HasPrefix(name, memberPart) || !p.Optional && (!has || !p.allows(value)) {
				return false
			}
		}
		return len(s) > 0
	})
}

// AssumedOfPages is the assumption behind PageForRedirect.
const AssumedOfPages = "a page with status 200 after a fault reports an error, since each success redirects"

// proposePage names the longest text of a page that no control had. All pages of an application begin alike.
func (m *Meanings) proposePage(a Received, page string) string {
	e, pattern := m.Executed[a.Route], generalize(page)
	own := textsBeyond(page, slices.Concat(e.Texts, e.Repeated)...)
	if len(own) == 0 {
		own = textsBeyond(page, e.Texts...)
	}
	if len(own) > 0 && own[0] != page {
		if a.Status >= http.StatusBadRequest {
			own = opening(page, own)
		}
		longest := slices.MaxFunc(own, func(a, b string) int { return len(a) - len(b) })
		pattern = "*" + strings.Trim(generalize(html.UnescapeString(longest)), "*") + "*"
	}
	return fmt.Sprintf("{status: %d, body: %q}", a.Status, pattern)
}

// opening keeps the texts with which an error page begins, from its heading on. A stack trace or a dump may follow.
func opening(page string, texts []string) (first []string) {
	size := 0
	for _, text := range textsBeyond(page[max(0, strings.Index(page, "<h1")):]) {
		if !slices.Contains(texts, text) {
			continue
		}
		line, _, _ := strings.Cut(text, "\n")
		first, size = append(first, strings.TrimSpace(line)), size+len(line)
		if size > proposedBytes {
			break
		}
	}
	if len(first) == 0 {
		return texts
	}
	return first
}
