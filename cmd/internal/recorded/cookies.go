package recorded

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// cookiesOfFile reads the cookies for a host from a file in the format that curl -c and browsers' exports write.
func cookiesOfFile(name, host string) (pairs []string, err error) {
	text, err := readFile(name, 1)
	if err != nil {
		return nil, fmt.Errorf("-b: %w; write the log-in as an earlier line, with -c %s", err, name)
	}
	for line := range strings.Lines(text) {
		const domainAt, nameAt, valueAt = 0, 5, 6
		columns := strings.Split(strings.TrimPrefix(strings.TrimRight(line, "\r\n"), "#HttpOnly_"), "\t")
		if len(columns) > valueAt && strings.HasSuffix("."+host, "."+strings.TrimPrefix(columns[domainAt], ".")) {
			pairs = append(pairs, columns[nameAt]+"="+columns[valueAt])
		}
	}
	if len(pairs) == 0 {
		return nil, fmt.Errorf("-b: %s has no cookie for %s; write -b name=value, or the log-in as an earlier line", name, host)
	}
	return pairs, nil
}

// leaveCookiesToSetup removes the cookies that the first request did not have yet. Answers have set them, and will set
// new ones in the test. One that a line builds from a saved value stays.
func leaveCookiesToSetup(steps []*step) {
	before := steps[0].cookies()
	for _, s := range steps[1:] {
		s.header["Cookie"] = slices.DeleteFunc(s.cookies(), func(pair string) bool {
			return !slices.Contains(before, pair) && !strings.Contains(pair, "{{"+savedPrefix)
		})
	}
}

func (r request) cookies() (pairs []string) {
	for pair := range strings.SplitSeq(strings.Join(r.header["Cookie"], ";"), ";") {
		if pair = strings.TrimSpace(pair); pair != "" {
			pairs = append(pairs, pair)
		}
	}
	return pairs
}

// setCookie lists what later requests may repeat of a Set-Cookie line: the cookie, and its value in another place.
func setCookie(line string) []field {
	pair, _, _ := strings.Cut(strings.TrimSpace(line), ";")
	name, value, _ := strings.Cut(pair, "=")
	if decoded, err := url.PathUnescape(value); err == nil {
		value = decoded
	}
	return []field{{inCookie, name, pair}, {inCookieValue, name, value}}
}
