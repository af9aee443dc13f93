package wording

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Capitalize begins a text with a capital letter, if it begins with a letter of ASCII.
func Capitalize(s string) string {
	if s == "" || s[0] >= utf8.RuneSelf {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// CountOf is plural for the numbers of templates.
func CountOf(n any, one, many string) string {
	if n, ok := n.(int); ok {
		return Plural(int64(n), one, many)
	}
	return Plural(n.(int64), one, many)
}

func Uncapitalize(text string) string {
	if first, _, _ := strings.Cut(text, " "); len(first) > 1 && first == strings.ToUpper(first) || strings.ContainsAny(first, "._") || text == "" {
		return text
	}
	return strings.ToLower(text[:1]) + text[1:]
}

// Dash stands for an unknown value.
const Dash = "–"

var (
	Glyphs = map[result.Status]string{
		result.NotJudged: "–", result.Held: "✓", result.Violated: "✗", result.Inconclusive: "?",
	}
	ExitWords = map[int]string{
		verdict.ExitHeld:         "passed",
		verdict.ExitViolated:     "failed",
		verdict.ExitGate:         "too slow",
		verdict.ExitInconclusive: "inconclusive",
	}
	ExitGlyphs = map[int]string{
		verdict.ExitHeld: "✓", verdict.ExitViolated: "✗", verdict.ExitGate: "!", verdict.ExitInconclusive: "?",
	}
	ExitMeanings = map[int]string{
		verdict.ExitHeld:         "every check that ran passed",
		verdict.ExitViolated:     "a check failed",
		verdict.ExitGate:         "every check that ran passed, but a latency limit was exceeded",
		verdict.ExitInconclusive: "no violation found, but a check could not finish",
	}
)

// StatusWords are the results of checks, in the words of the whole verdict.
var StatusWords = map[result.Status]string{
	result.NotJudged: "not checked", result.Held: "passed", result.Violated: "failed", result.Inconclusive: "inconclusive",
}

// answerWords say in plain words what an answer means by the contract.
var answerWords = map[string]string{
	"fresh": "executed", "done": "success", "replay": "replayed", "in-flight": "in progress", "previous-failed": "failed before",
	"stale": "abandoned", "mismatch": "other request", "store-down": "key store down", "gated": "switched off", "rejected": "refused",
	"try-again": "try again", "lost": "no answer", "": "not in the contract", "unknown": "not in the contract",
}

// AnswerWord is the plain word for an answer.
func AnswerWord(answer string) string { return cmp.Or(answerWords[answer], answer) }

// StatusOrder orders statuses for tables: those that need attention come first.
func StatusOrder(s result.Status) int {
	switch s {
	case result.Violated:
		return 0
	case result.Inconclusive:
		return 1
	case result.Held:
		return 2
	}
	return 3
}

// LastLines introduces the log of a crash.
func LastLines(c verdict.Crash) string {
	if len(c.Lines) == 0 {
		return ". " + c.Log + " is empty."
	}
	return ". From the end of " + c.Log + ":"
}

// Duration gives about three significant digits and a unit that suits the size.
func Duration(d time.Duration) string {
	switch abs := d.Abs(); {
	case abs == 0:
		return "0"
	case abs < time.Microsecond:
		return fmt.Sprintf("%d ns", d.Nanoseconds())
	case abs < time.Millisecond:
		return FormatNumber(float64(d)/1e3) + " µs"
	case abs < time.Second:
		return FormatNumber(float64(d)/1e6) + " ms"
	case abs < time.Minute:
		return FormatNumber(float64(d)/1e9) + " s"
	}
	return d.Round(time.Second).String()
}

// FormatNumber switches where rounding would add a digit: 9.999 is 10.0, not 10.00.
func FormatNumber(f float64) string {
	abs := max(f, -f)
	switch {
	case abs < 9.995:
		return strconv.FormatFloat(f, 'f', 2, 64)
	case abs < 99.95:
		return strconv.FormatFloat(f, 'f', 1, 64)
	}
	return strconv.FormatFloat(f, 'f', 0, 64)
}

// Millis is a time in milliseconds to the microsecond, without the unit, for aligned columns.
func Millis(ns int64) string {
	if ns > -500 && ns < 0 {
		ns = 0 // not "-0.000"
	}
	return strconv.FormatFloat(float64(ns)/1e6, 'f', 3, 64)
}

// Count groups thousands with commas.
func Count(n int64) string {
	s := strconv.FormatInt(n, 10)
	sign := ""
	if n < 0 {
		sign, s = "-", s[1:]
	}
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return sign + s
}

// Plural is "1 thing" or "2 things".
func Plural(n int64, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Count(n) + " " + many
}

// Percentile is p50, p99.9 and so on.
func Percentile(q float64) string {
	return "p" + strconv.FormatFloat(RoundTo(q*100, 1e6), 'f', -1, 64)
}

func RoundTo(f, step float64) float64 {
	return float64(int64(f*step+0.5)) / step
}

// CutCounted keeps the first n runes and says how many there were.
func CutCounted(s string, n int) string {
	r := []rune(s)
	if len(r) <= n {
		return s
	}
	return fmt.Sprintf("%s… (%s characters)", string(r[:n]), Count(int64(len(r))))
}

// CutMiddle keeps both ends of a long name within n columns, since keys differ at either end.
func CutMiddle(s string, n int) string {
	width := ansi.StringWidth(s)
	if width <= n {
		return s
	}
	head := max(0, n-1) / 2
	return ansi.Truncate(s, head, "") + "…" + ansi.TruncateLeft(s, width-(n-1-head), "")
}

// Sentence puts the parts that are not empty together.
func Sentence(sep string, parts ...string) string {
	var kept []string
	for _, p := range parts {
		if p != "" {
			kept = append(kept, p)
		}
	}
	return strings.Join(kept, sep)
}
