package recorded

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"mvdan.cc/sh/v3/syntax"
)

// This file reads what the network panel of a browser copies as curl lines.

var (
	// escapes matches an escaped backslash, a run of bytes above ASCII, or a surrogate pair.
	escapes = regexp.MustCompile(`\\\\|(?:\\x[89a-fA-F][[:xdigit:]])+|(?:\\u[dD][89a-fA-F][[:xdigit:]]{2}){2}`)
	// controlByte matches the escapes that binary data have, and text has not.
	controlByte = regexp.MustCompile(`\\x(?:0[0-8]|[189][[:xdigit:]])`)
)

// decodeFirefox replaces the escapes in $'…' that Firefox means as characters, and bash reads as something else:
// \xeb is ë, and \ud83d\ude00 is one emoji. Bytes that are UTF-8 already, such as \xc3\xab, stay.
func decodeFirefox(statement *syntax.Stmt) {
	for node := range syntax.Preorder(statement) {
		quoted, is := node.(*syntax.SglQuoted)
		if is && quoted.Dollar && !controlByte.MatchString(quoted.Value) {
			quoted.Value = escapes.ReplaceAllStringFunc(quoted.Value, charactersOf)
		}
	}
}

func charactersOf(escaped string) string {
	text, err := strconv.Unquote(`"` + escaped + `"`)
	if err == nil && utf8.ValidString(text) {
		return escaped
	}
	var units []uint16
	for escape := range strings.SplitSeq(escaped[1:], `\`) {
		unit, _ := strconv.ParseUint(escape[1:], 16, 16) // the pattern has matched the digits
		units = append(units, uint16(unit))
	}
	return string(utf16.Decode(units))
}

func (s *step) isPreflight() bool { return s.method == http.MethodOptions }

func (s *step) isFromBrowser() bool {
	return s.isPreflight() || s.header.Get("Sec-Fetch-Mode") != "" || strings.HasPrefix(s.header.Get("User-Agent"), "Mozilla/")
}

func (s *step) writes() bool {
	return s.method != http.MethodGet && s.method != http.MethodHead && !s.isPreflight()
}

// loadsAsset is true for the request of an image, a script, a style sheet or a WebSocket.
func (s *step) loadsAsset() bool {
	isPageOrData := slices.Contains([]string{"", "document", "empty"}, s.header.Get("Sec-Fetch-Dest"))
	return !isPageOrData || s.header.Get("Upgrade") != ""
}

// flowOfCopyAll takes the lines of "Copy all as cURL". It returns the last write, if possible one with a key to the
// visited site, after the earlier requests to its host. It leaves out preflights and assets. Typed lines all stay.
func (s Service) flowOfCopyAll(steps []*step) []*step {
	if !slices.ContainsFunc(steps, (*step).isFromBrowser) {
		return steps
	}
	at, best := -1, 0
	for i, candidate := range steps {
		rank := s.rankAsTested(candidate)
		if rank > 0 && rank >= best {
			at, best = i, rank
		}
	}
	if at < 0 {
		return steps
	}
	tested := steps[at]
	key, hasKey := s.findKey(tested.request)
	setup := slices.DeleteFunc(slices.Clone(steps[:at]), func(earlier *step) bool {
		own, _ := s.findKey(earlier.request)
		isRetry := hasKey && own == key && earlier.path == tested.path
		isNeeded := earlier.writes() || earlier.method == http.MethodGet && !earlier.loadsAsset()
		return len(earlier.save) == 0 && (earlier.host != tested.host || isRetry || !isNeeded)
	})
	return append(setup, tested)
}

// rankAsTested is 0 for a request that only reads.
func (s Service) rankAsTested(candidate *step) int {
	_, hasKey := s.findKey(candidate.request)
	if !candidate.writes() && (!hasKey || candidate.isPreflight()) {
		return 0
	}
	rank := 1
	if hasKey {
		rank++
	}
	page, _ := splitURL(cmp.Or(candidate.header.Get("Origin"), candidate.header.Get("Referer"), candidate.host))
	if candidate.port != 0 || site(page) == site(candidate.host) {
		rank += 2
	}
	return rank
}
