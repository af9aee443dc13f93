package openapi

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"github.com/getkin/kin-openapi/openapi3"
)

// maxText bounds the length of a generated text.
const maxText = 256

// fits says whether all texts have the length and the pattern of a schema. Nothing fits a pattern that Go cannot read,
// such as one that looks ahead.
func fits(s *openapi3.Schema, texts ...string) bool {
	pattern, err := regexp.Compile(s.Pattern)
	for _, text := range texts {
		length := uint64(utf8.RuneCountInString(text))
		if err != nil || length < s.MinLength || s.MaxLength != nil && length > *s.MaxLength || !pattern.MatchString(text) {
			return false
		}
	}
	return true
}

// fittingText makes a short text for the length and the pattern of a schema.
func fittingText(s *openapi3.Schema) (text string, found bool) {
	tree, err := syntax.Parse(s.Pattern, syntax.Perl)
	if err != nil {
		return "", false
	}
	for extra := range maxText {
		w := sampler{extra: extra}
		w.write(tree)
		for _, text := range []string{w.String(), w.String() + strings.Repeat("a", extra)} { // a pattern may match a part
			if text != "" && fits(s, text) {
				return text, true
			}
		}
	}
	return "", false
}

// sampler writes a text that a pattern matches.
type sampler struct {
	strings.Builder
	extra int // optional repetitions that are still to be taken
}

func (w *sampler) write(r *syntax.Regexp) {
	switch r.Op {
	case syntax.OpLiteral:
		w.WriteString(string(r.Rune))
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		w.WriteByte('a')
	case syntax.OpCharClass:
		w.WriteString(memberOf(r.Rune))
	case syntax.OpCapture, syntax.OpAlternate:
		w.write(r.Sub[0])
	case syntax.OpConcat:
		for _, sub := range r.Sub {
			w.write(sub)
		}
	case syntax.OpQuest:
		w.repeat(r.Sub[0], 0, 1)
	case syntax.OpStar:
		w.repeat(r.Sub[0], 0, -1)
	case syntax.OpPlus:
		w.repeat(r.Sub[0], 1, -1)
	case syntax.OpRepeat:
		w.repeat(r.Sub[0], r.Min, r.Max)
	}
}

// repeat has no upper bound if most is -1.
func (w *sampler) repeat(r *syntax.Regexp, least, most int) {
	for n := 0; n != most && w.Len() <= maxText && (n < least || w.extra > 0); n++ {
		if n >= least {
			w.extra--
		}
		w.write(r)
	}
}

// memberOf picks a character from pairs of bounds. It prefers 1 to 0, since services refuse an amount of nothing.
func memberOf(ranges []rune) string {
	for _, c := range append([]rune("aA1 -"), ranges...) {
		for i := 0; i < len(ranges); i += 2 {
			if ranges[i] <= c && c <= ranges[i+1] {
				return string(c)
			}
		}
	}
	return ""
}
