package model

import (
	"fmt"
	"reflect"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Longest bounds one string of a report, in runes; run.json keeps it whole.
const Longest = 2000

// EscapeRun is a deep copy of a run whose strings can be shown anywhere: control, format and other unprintable characters
// become escapes, so that a key cannot move a terminal's cursor, turn a line's direction or break an XML parser. Very
// long strings are cut and say so. Bodies stay as they are, and are escaped where they are shown.
func EscapeRun(r verdict.Run) verdict.Run {
	r.Reproduce = r.Origin.Command(r.Reproduce)
	return withoutHTTP(escapeValue(reflect.ValueOf(r), EscapeLine).Interface().(verdict.Run))
}

func EscapeRuns(rs []verdict.Run) []verdict.Run {
	out := make([]verdict.Run, len(rs))
	for i, r := range rs {
		out[i] = EscapeRun(r)
	}
	return out
}

// EscapeResult is the same for the result of an exploration. SQL and notes keep their lines.
func EscapeResult[T any](v T) T {
	return escapeValue(reflect.ValueOf(v), func(s string) string {
		lines := strings.Split(strings.ReplaceAll(s, "\t", " "), "\n")
		for i, line := range lines {
			lines[i] = Escape(line)
		}
		return wording.CutCounted(strings.Join(lines, "\n"), Longest)
	}).Interface().(T)
}

func EscapeLine(s string) string { return wording.CutCounted(Escape(s), Longest) }

// escapeValue copies as it goes, and spells every string: the caller keeps its run, and two formats may be written at once.
func escapeValue(v reflect.Value, escapeText func(string) string) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	switch v.Kind() {
	case reflect.String:
		out.SetString(escapeText(v.String()))
	case reflect.Struct:
		for i := range v.NumField() {
			if !v.Type().Field(i).IsExported() {
				out.Set(v) // a struct with hidden fields, such as time.Time, stays as it is
				break
			}
			out.Field(i).Set(escapeValue(v.Field(i), escapeText))
		}
	case reflect.Pointer:
		if !v.IsNil() {
			out.Set(reflect.New(v.Type().Elem()))
			out.Elem().Set(escapeValue(v.Elem(), escapeText))
		}
	case reflect.Slice:
		if !v.IsNil() && v.Type().Elem().Kind() != reflect.Uint8 {
			out.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
			for i := range v.Len() {
				out.Index(i).Set(escapeValue(v.Index(i), escapeText))
			}
		}
	case reflect.Map:
		if !v.IsNil() {
			out.Set(reflect.MakeMapWithSize(v.Type(), v.Len()))
			for it := v.MapRange(); it.Next(); {
				out.SetMapIndex(escapeValue(it.Key(), escapeText), escapeValue(it.Value(), escapeText))
			}
		}
	}
	return out
}

// Escape spells everything that does not print as a Go escape: \n, \x1b, \u202e, \xff for a byte that is not UTF-8.
func Escape(s string) string {
	if strings.IndexFunc(s, mustEscape) < 0 && utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for i, r := range s {
		switch {
		case r == utf8.RuneError && !strings.HasPrefix(s[i:], "\uFFFD"):
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case r == '\n':
			b.WriteString(`\n`)
		case mustEscape(r) && r < 0x80:
			fmt.Fprintf(&b, `\x%02x`, r)
		case mustEscape(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// mustEscape counts the byte order mark and unassigned characters too: unicode.IsPrint knows letters, marks, numbers,
// punctuation, symbols and the ASCII space. The other spaces (a no-break space in prose) are let through.
func mustEscape(r rune) bool { return !unicode.IsPrint(r) && !unicode.Is(unicode.Zs, r) }
