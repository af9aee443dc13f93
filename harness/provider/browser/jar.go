// Package browser does the part of a browser's work that a form needs: it keeps cookies, and reads values from pages.
package browser

import (
	"cmp"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"
)

// Jar keeps cookies among other saved values, under names that no placeholder can have. Unlike net/http/cookiejar it can
// be copied for each operation. It ignores Domain and Secure: the service under test is one site, at another address
// than in production.
type Jar map[string]string

const prefix = "cookie " // followed by the name, a space and the path

// Keep stores the cookies of the answer to a request for a path. A deleted one stays as an empty entry, so that it
// replaces the entry of an earlier jar.
func (j Jar) Keep(cookies []*http.Cookie, requested string, now time.Time) {
	for _, c := range cookies {
		scope := c.Path
		if !strings.HasPrefix(scope, "/") {
			scope = path.Dir(cmp.Or(requested, "/"))
		}
		pair, _, _ := strings.Cut(c.Raw, ";")
		if c.MaxAge < 0 || c.MaxAge == 0 && !c.Expires.IsZero() && c.Expires.Before(now) {
			pair = ""
		}
		j[prefix+c.Name+" "+scope] = strings.TrimSpace(pair)
	}
}

// Entries lists the names under which it has cookies.
func (j Jar) Entries() (entries []string) {
	for entry := range j {
		if strings.HasPrefix(entry, prefix) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// Forget removes all cookies.
func (j Jar) Forget() {
	maps.DeleteFunc(j, func(entry, _ string) bool { return strings.HasPrefix(entry, prefix) })
}

// Header is the Cookie header for a path, longer paths first (RFC 6265, section 5.4). The cookies in own replace those
// of the same name.
func (j Jar) Header(requested, own string) string {
	requested, _, _ = strings.Cut(requested, "?")
	type cookie struct{ scope, pair string }
	var sent []cookie
	for entry, pair := range j {
		entry, isCookie := strings.CutPrefix(entry, prefix)
		name, scope, _ := strings.Cut(entry, " ")
		within := requested == scope || strings.HasPrefix(requested, strings.TrimSuffix(scope, "/")+"/")
		replaced := strings.Contains(";"+strings.ReplaceAll(own, " ", ""), ";"+name+"=")
		if isCookie && pair != "" && within && !replaced {
			sent = append(sent, cookie{scope, pair})
		}
	}
	slices.SortFunc(sent, func(a, b cookie) int { return cmp.Or(len(b.scope)-len(a.scope), cmp.Compare(a.pair, b.pair)) })
	for _, c := range sent {
		own += "; " + c.pair
	}
	return strings.TrimPrefix(own, "; ")
}
