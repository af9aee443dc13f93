package history

import (
	"encoding/base64"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"
)

// Lines are not encoded by encoding/json for two reasons: the load generator must record attempts fast, and the plan's digest must not change with a
// library. Members are in the order of the struct's fields, and omitempty is respected.

func appendAttempt(b []byte, a *Attempt) []byte {
	b = appendInt(append(b, '{'), "op", a.Op)
	b = appendInt(b, "n", int64(a.N))
	b = appendInt(b, "replica", int64(a.Replica))
	b = appendInt(b, "intended_ns", a.IntendedNS)
	b = appendInt(b, "sent_ns", a.SentNS)
	b = appendInt(b, "done_ns", a.DoneNS)
	b = appendIntField(b, "last_byte_ns", a.LastByteNS)
	b = appendText(b, "outcome", string(a.Outcome))
	b = appendTextField(b, "cause", a.Cause)
	b = appendIntField(b, "bytes_sent", int64(a.BytesSent))
	b = appendIntField(b, "status", int64(a.Status))
	b = appendFlag(b, "marked", a.Marked)
	b = appendTextField(b, "retry_after", a.RetryAfter)
	b = appendTextsField(b, "headers", a.Headers)
	switch {
	case len(a.Body) == 0:
	case utf8.Valid(a.Body):
		b = appendText(b, "body", a.Body)
	default:
		b = appendBase64(b, "body_b64", a.Body)
	}
	b = appendFlag(b, "settle", a.Settle)
	return append(b, '}')
}

// AppendOperation appends o as one JSON object without a line end. A plan's digest is computed from these bytes, so they must not change.
func AppendOperation(b []byte, o *Operation) []byte {
	b = appendInt(append(b, '{'), "id", o.ID)
	b = appendText(b, "phase", o.Phase)
	b = appendInt(b, "client", int64(o.Client))
	b = appendInt(b, "due_ns", o.DueNS)
	b = appendIntField(b, "group", o.Group)
	b = appendIntField(b, "after", o.After)
	b = appendText(b, "route", o.Route)
	b = appendInt(b, "user", o.User)
	b = appendText(b, "method", o.Method)
	b = appendText(b, "path", o.Path)
	b = appendTextsField(b, "keys", o.Keys)
	b = appendTextField(b, "key", o.Key)
	b = appendText(b, "request", o.Request)
	b = appendTextField(b, "spelling", o.Spelling)
	b = appendTextField(b, "variation", o.Variation)
	b = appendTextField(b, "differs", o.Differs)
	b = appendTextField(b, "content_type", o.ContentType)
	if len(o.Headers) > 0 {
		b = append(appendName(b, "headers"), '{')
		for _, name := range slices.Sorted(maps.Keys(o.Headers)) {
			if b[len(b)-1] != '{' {
				b = append(b, ',')
			}
			b = appendString(append(appendString(b, name), ':'), o.Headers[name])
		}
		b = append(b, '}')
	}
	if len(o.Body) > 0 {
		b = appendBase64(b, "body", o.Body)
	}
	b = appendIntField(b, "replica", int64(o.Replica))
	b = appendInt(b, "deadline_ns", o.DeadlineNS)
	b = appendIntField(b, "give_up_ns", o.GiveUpNS)
	b = appendIntField(b, "cut_body", o.CutBody)
	b = appendIntField(b, "slow_ns", o.SlowNS)
	b = appendFlag(b, "twin", o.Twin)
	b = appendTextField(b, "retry", o.Retry)
	if o.Hold != nil {
		b = appendInt(append(appendName(b, "hold"), '{'), "at", int64(o.Hold.At))
		b = appendInt(b, "for_ns", o.Hold.ForNS)
		b = append(appendTextField(b, "stall", string(o.Hold.Stall)), '}')
	}
	b = appendFlag(b, "once", o.Once)
	b = appendTextField(b, "token", o.Token)
	return append(b, '}')
}

func appendName(b []byte, name string) []byte {
	if b[len(b)-1] != '{' {
		b = append(b, ',')
	}
	b = append(b, '"')
	b = append(b, name...)
	return append(b, '"', ':')
}

func appendInt(b []byte, name string, v int64) []byte {
	return strconv.AppendInt(appendName(b, name), v, 10)
}

func appendIntField(b []byte, name string, v int64) []byte {
	if v == 0 {
		return b
	}
	return appendInt(b, name, v)
}

func appendFlag(b []byte, name string, v bool) []byte {
	if !v {
		return b
	}
	return append(appendName(b, name), "true"...)
}

func appendText[T string | []byte](b []byte, name string, v T) []byte {
	return appendString(appendName(b, name), v)
}

func appendTextField(b []byte, name, v string) []byte {
	if v == "" {
		return b
	}
	return appendText(b, name, v)
}

func appendTextsField(b []byte, name string, list []string) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(appendName(b, name), '[')
	for i, v := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendString(b, v)
	}
	return append(b, ']')
}

func appendBase64(b []byte, name string, v []byte) []byte {
	b = append(appendName(b, name), '"')
	b = base64.StdEncoding.AppendEncode(b, v)
	return append(b, '"')
}

const hexDigits = "0123456789abcdef"

// appendString writes v as a JSON string. It replaces invalid UTF-8 by U+FFFD, as encoding/json does. Bodies with invalid UTF-8 are written as base64
// instead.
func appendString[T string | []byte](b []byte, v T) []byte {
	b = append(b, '"')
	from := 0
	for i := 0; i < len(v); {
		c := v[i]
		if c >= utf8.RuneSelf {
			if n := runeLength(string(v[i:min(len(v), i+utf8.UTFMax)])); n > 0 {
				i += n
				continue
			}
			b = append(append(b, v[from:i]...), "\ufffd"...)
			i++
			from = i
			continue
		}
		if plain[c] {
			i++
			continue
		}
		b = appendEscape(append(b, v[from:i]...), c)
		i++
		from = i
	}
	return append(append(b, v[from:]...), '"')
}

// appendEscape and runeLength are functions of their own because that makes appendString faster.
func appendEscape(b []byte, c byte) []byte {
	switch c {
	case '"', '\\':
		return append(b, '\\', c)
	case '\n':
		return append(b, '\\', 'n')
	}
	return append(b, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
}

// runeLength is the length of the rune at the start of s, 0 if that is invalid.
func runeLength(s string) int {
	if r, n := utf8.DecodeRuneInString(s); r != utf8.RuneError || n > 1 {
		return n
	}
	return 0
}

// plain marks the ASCII characters that need no escape in a JSON string.
var plain = func() (t [utf8.RuneSelf]bool) {
	for c := range t {
		t[c] = c >= ' ' && c != '"' && c != '\\'
	}
	return t
}()
