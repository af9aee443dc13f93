package request

import (
	"slices"
	"strings"
)

// Nearest is a value of the same form and length: with another last digit, or else another last letter. It is value
// itself if that has neither.
func Nearest(value string) string {
	if other, isBool := map[string]string{"true": "false", "false": "true"}[value]; isBool {
		return other
	}
	at := strings.LastIndexAny(value, "0123456789")
	if at < 0 {
		at = strings.LastIndexFunc(value, func(c rune) bool { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' })
	}
	if at < 0 {
		return value
	}
	c := value[at] + 1
	if strings.Contains("9zZ", value[at:at+1]) {
		c -= 2
	}
	return value[:at] + string(c) + value[at+1:]
}

// Varied lists the requests that differ in one value of the body. Values that contain one of the spared texts stay.
func (r Request) Varied(spared ...string) (others []Request) {
	for _, f := range r.Fields() {
		isSpared := slices.ContainsFunc(spared, func(text string) bool { return text != "" && strings.Contains(f.Value, text) })
		if f.In == Body && f.Syntax != File && !f.Middle && !isSpared && Nearest(f.Value) != f.Value {
			others = append(others, r.With(f, Nearest(f.Value)))
		}
	}
	return others
}
