package request

import (
	"net/url"
	"strconv"
	"strings"
)

// segments lists the parts of a path that are not empty.
func segments(path string) (fields []Field) {
	start := 0
	for i, raw := range strings.Split(path, "/") {
		if raw != "" {
			value := unescaped(raw, url.PathUnescape)
			fields = append(fields, Field{In: Path, Name: strconv.Itoa(i), Value: value, Raw: raw, start: start})
		}
		start += len(raw) + 1
	}
	return fields
}

// pairs lists the values of a query or a form, which begins at start. A name without "=" has no value.
func pairs(in Place, text string, start int) (fields []Field) {
	for pair := range strings.SplitSeq(text, "&") {
		rawName, raw, hasValue := strings.Cut(pair, "=")
		if hasValue {
			name := unescaped(rawName, url.QueryUnescape)
			f := Field{In: in, Name: name, Key: name, Raw: raw, Syntax: Pair, start: start + len(rawName) + 1}
			f.Value = unescaped(raw, url.QueryUnescape)
			fields = append(fields, opened(f, 0)...)
		}
		start += len(pair) + 1
	}
	return fields
}

// unescaped leaves a text with a wrong escape, such as "100%", as it is.
func unescaped(raw string, unescape func(string) (string, error)) string {
	plain, err := unescape(raw)
	if err != nil {
		return raw
	}
	return plain
}
