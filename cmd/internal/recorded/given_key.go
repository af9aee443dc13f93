package recorded

import (
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"
)

// keepKey notes the key with which the request has worked, unless it is made anew for each operation.
func (d *draft) keepKey(steps []*step) {
	key := strings.Trim(d.key.value, `"`)
	inSetup := slices.ContainsFunc(steps[:len(steps)-1], func(s *step) bool {
		return len(key) >= distinctive && slices.ContainsFunc(s.fields(), func(f field) bool { return f.value == key })
	})
	switch d.key.in {
	case "query", "form":
		key, _ = url.QueryUnescape(key)
	case "body":
		key = gjson.Parse(`"` + key + `"`).Str
	}
	if !inSetup {
		d.givenKey = keyValue(key)
	}
}

// keyValue is the entry for a key, after a comma; "" if it is no plain text.
func keyValue(key string) string {
	if key == "" || strings.ContainsAny(key, "{}\r\n\x00") || strings.Contains(key, unknown) || !utf8.ValidString(key) {
		return ""
	}
	return ", value: " + strconv.Quote(key)
}

var givenKey = regexp.MustCompile(`(?m)^(key: \{.*)(, value: ".*")\}`)

// WithKey returns an earlier file of the same command with the key of this one, which may name other rows.
func (f File) WithKey(earlier []byte) []byte {
	now, before := givenKey.FindSubmatch(f.Text), givenKey.FindSubmatchIndex(earlier)
	if now == nil || before == nil {
		return earlier
	}
	return slices.Concat(earlier[:before[4]], now[2], earlier[before[5]:])
}
