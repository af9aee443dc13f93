package target

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/browser"
)

// savedByBrowser is the place of a saved value in a page or a cookie.
var savedByBrowser = regexp.MustCompile(`^(html|cookie) +(\S.*)$`)

// actsAsBrowser reports whether the file has a form, or saves a value from a page or a cookie.
func (t Target) actsAsBrowser() bool {
	for _, e := range t.fileEndpoints() {
		if e.Body.form != nil {
			return true
		}
	}
	return slices.ContainsFunc(t.Setup, func(s SetupStep) bool {
		return s.Request.Body.form != nil || slices.ContainsFunc(slices.Collect(maps.Values(s.Save)), savedByBrowser.MatchString)
	})
}

// withCookies adds the cookies that setup requests have received to the filled headers of a request.
func (e *Endpoint) withCookies(filled, user map[string]string, v Values) map[string]string {
	if len(browser.Jar(v.Saved).Entries()) == 0 {
		return filled
	}
	own := cmp.Or(filled["Cookie"], headerOf(user, "Cookie"), headerOf(e.Headers, "Cookie"))
	all := browser.Jar(v.Saved).Header(string(e.path.fill(nil, v)), own)
	if all == own {
		return filled
	}
	if filled == nil {
		filled = map[string]string{}
	}
	filled["Cookie"] = all
	return filled
}

func requestedURL(answer *http.Response) *url.URL {
	if answer.Request == nil {
		return &url.URL{Path: "/"}
	}
	return answer.Request.URL
}

// readAsBrowser finds a value by the groups of savedByBrowser. An error says what to do.
func readAsBrowser(kind, place string, answer *http.Response, body []byte) (string, error) {
	if kind == "cookie" {
		return readCookie(place, answer)
	}
	if answer.StatusCode/100 == 3 {
		return "", fmt.Errorf("it redirects to %s; log in first, or request that page in a further step", answer.Header.Get("Location"))
	}
	selector, _ := browser.ParseSelector(place) // validate has parsed it before
	value, isLink, err := selector.Find(body)
	if err != nil {
		return "", fmt.Errorf("%w; compare the selector with the source of the page", err)
	}
	if link, err := requestedURL(answer).Parse(value); isLink && err == nil {
		value = link.RequestURI() // requests have paths
	}
	return value, nil
}

// readCookie decodes a cookie, as scripts do that copy it into a header.
func readCookie(name string, answer *http.Response) (string, error) {
	cookies := answer.Cookies()
	if answer.Request != nil {
		cookies = append(cookies, answer.Request.Cookies()...)
	}
	var names []string
	for _, c := range cookies {
		if c.Name == name {
			decoded, _ := url.PathUnescape(c.Value) // "" if it is not encoded
			return cmp.Or(decoded, c.Value), nil
		}
		names = append(names, c.Name)
	}
	return "", fmt.Errorf("there is no cookie %s (cookies: %s); correct the name, or request the page that sets it",
		name, cmp.Or(strings.Join(names, ", "), "none"))
}

func validateSelector(from string) (err error) {
	if m := savedByBrowser.FindStringSubmatch(from); m != nil && m[1] == "html" {
		_, err = browser.ParseSelector(m[2])
	}
	return err
}
