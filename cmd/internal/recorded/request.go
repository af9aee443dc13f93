package recorded

import (
	"cmp"
	"maps"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// request is a recorded request.
type request struct {
	method, path, body string
	header             http.Header
	form, files        map[string]string // of a multipart body
	site               map[string]string // see keepSite
	host               string            // of a curl line, with its port. No target file gets it
	port               int               // of a URL on the developer's machine; 0 for none
	heard              bool              // it went to the service under test, so the headers of its site fit
	bodyFile           bodyFile
}

// bodyFile is the file from which a curl line has taken a body. It is zero for none.
type bodyFile struct{ name, text string }

const formType = "application/x-www-form-urlencoded"

var urlParts = regexp.MustCompile(`^(?:[A-Za-z]+://)?([^/?#]*)/?([^#]*)`)

// splitURL also takes a URL without a scheme, and keeps the path as it is written.
func splitURL(address string) (authority, path string) {
	m := urlParts.FindStringSubmatch(address)
	return m[1], "/" + m[2]
}

// hostname is an authority without its user and port.
func hostname(authority string) string {
	if u, err := url.Parse("//" + authority); err == nil {
		return strings.ToLower(u.Hostname())
	}
	return authority
}

var (
	// ofTheConnection matches the headers that belong to the recorded connection or trace.
	ofTheConnection = regexp.MustCompile(`(?i)^(connection|upgrade|http2-settings|content-length|` +
		`transfer-encoding|te|accept-encoding|expect|priority|traceparent|tracestate|(proxy-|:).*)$`)
	// ofTheSite matches those that say where a request goes, and where it comes from.
	ofTheSite = regexp.MustCompile(`(?i)^(host|origin|referer|sec-.*)$`)
	// ofTheCache matches those by which a GET asks whether a cached answer is still good. On a write they are a guard.
	ofTheCache = regexp.MustCompile(`(?i)^(if-none-match|if-modified-since)$`)
)

// keeps reports whether a header is sent again.
func (r request) keeps(name string) bool {
	switch {
	case ofTheSite.MatchString(name):
		return r.heard
	case ofTheCache.MatchString(name):
		return r.method != http.MethodGet
	}
	return !ofTheConnection.MatchString(name)
}

// plainSite is a host or an origin that has no placeholder and no variable.
var plainSite = regexp.MustCompile(`^(https?://)?[\w.:\[\]-]+$`)

// keepSite notes the port, the Host and the Origin of a request to a server on the developer's machine. Those
// of a deployed service are dropped: the service under test is not configured for them.
func (r *request) keepSite(address string) {
	authority, _ := splitURL(address)
	authority = authority[strings.LastIndex(authority, "@")+1:]
	name := hostname(authority)
	isTenant := strings.HasSuffix(name, ".localhost")
	if !loopback.Is(name) && !isTenant {
		return
	}
	if _, digits, err := net.SplitHostPort(authority); err == nil {
		if port, err := strconv.ParseUint(digits, 10, 16); err == nil {
			r.port = int(port)
		}
	}
	host, origin := cmp.Or(r.header.Get("Host"), authority), r.header.Get("Origin")
	if origin == "https://"+host && r.port == 0 { // a proxy in front of the service has ended TLS, and the test has none
		origin = ""
	}
	sameOrigin := origin == "http://"+host || origin == "https://"+host
	r.site = map[string]string{}
	isUsual := host == authority && name == "localhost" // the test sends that name by itself, with the port of the service
	if plainSite.MatchString(host) && (sameOrigin || !isUsual) {
		r.site["Host"] = host
	}
	if plainSite.MatchString(origin) {
		r.site["Origin"] = origin
	}
}

// field is one value of a request or of an answer, spelled as it is sent.
type field struct {
	in    string // header, cookie, path, query, form, or body for JSON
	name  string // in a body, the path of the member
	value string // of a cookie: name=value
}

const (
	inCookie      = "cookie"
	inCookieValue = "cookie value" // of an answer: the value alone, which scripts copy into a header
)

var authScheme = regexp.MustCompile(`(?i)^(bearer|basic|token) +`)

// cutScheme takes the scheme of a credential off its value.
func (f field) cutScheme() (scheme string, rest field) {
	scheme = authScheme.FindString(f.value)
	f.value = f.value[len(scheme):]
	return scheme, f
}

// word is the last part of the name, such as password of user.password and of user[password].
func (f field) word() string {
	parts := strings.FieldsFunc(f.name, func(c rune) bool { return strings.ContainsRune(".[]", c) })
	for _, part := range slices.Backward(parts) {
		if _, err := strconv.Atoi(part); err != nil {
			return part
		}
	}
	return ""
}

// rewrite returns the request with other values. It leaves out the headers of the connection, and a cookie that changes
// to "".
func (r request) rewrite(change func(field) string) request {
	out := r
	out.header, out.form = http.Header{}, map[string]string{}
	for name, value := range r.site {
		out.header.Set(name, value)
	}
	for _, name := range slices.Sorted(maps.Keys(r.header)) {
		if name == "Cookie" {
			var cookies []string
			for _, cookie := range r.cookies() {
				called, _, _ := strings.Cut(cookie, "=")
				if cookie = change(field{inCookie, "cookie_" + identifier(called), cookie}); cookie != "" {
					cookies = append(cookies, cookie)
				}
			}
			if len(cookies) > 0 {
				out.header.Set(name, strings.Join(cookies, "; "))
			}
		} else if r.keeps(name) {
			out.header.Set(name, change(field{"header", name, strings.Join(r.header[name], ", ")}))
		}
	}
	path, query, hasQuery := strings.Cut(r.path, "?")
	segments := strings.Split(path, "/")
	for i, segment := range segments {
		segments[i] = change(field{"path", "", segment})
	}
	if out.path = strings.Join(segments, "/"); hasQuery {
		out.path += "?" + rewritePairs("query", query, change)
	}
	for _, name := range slices.Sorted(maps.Keys(r.form)) {
		out.form[name] = change(field{"form", name, r.form[name]})
	}
	switch {
	case strings.IndexAny(strings.TrimSpace(r.body), "{[") == 0:
		out.body = rewriteJSON(r.body, change)
	case strings.HasPrefix(r.header.Get("Content-Type"), formType):
		out.body = rewritePairs("form", r.body, change)
	default:
		out.body = change(field{"body", "", r.body})
	}
	return out
}

// withTexts returns the request with each of its texts changed as a whole.
func (r request) withTexts(change func(string) string) request {
	r.path, r.body, r.header, r.form = change(r.path), change(r.body), r.header.Clone(), maps.Clone(r.form)
	for _, values := range r.header {
		for i := range values {
			values[i] = change(values[i])
		}
	}
	for name, value := range r.form {
		r.form[name] = change(value)
	}
	return r
}

func (r request) fields() (all []field) {
	r.rewrite(func(f field) string {
		all = append(all, f)
		return ""
	})
	return all
}

func rewritePairs(in, text string, change func(field) string) string {
	pairs := strings.Split(text, "&")
	for i, pair := range pairs {
		if name, value, found := strings.Cut(pair, "="); found {
			decoded, _ := url.QueryUnescape(strings.TrimSpace(name))
			pairs[i] = name + "=" + change(field{in, cmp.Or(decoded, name), value})
		} else {
			pairs[i] = change(field{in, "", pair})
		}
	}
	return strings.Join(pairs, "&")
}

// deepest bounds the levels of JSON that are looked into.
const deepest = 64

// rewriteJSON changes strings and numbers, and keeps all other bytes, also placeholders such as {{number}}.
func rewriteJSON(text string, change func(field) string) string {
	var out strings.Builder
	done := 0
	var walk func(v gjson.Result, path []string)
	walk = func(v gjson.Result, path []string) {
		from, to := v.Index, v.Index+len(v.Raw)
		if v.Type == gjson.String {
			from, to = from+1, to-1
		}
		switch scalar := v.Type == gjson.String || v.Type == gjson.Number; {
		case scalar && done <= from && from <= to && to <= len(text):
			out.WriteString(text[done:from] + change(field{"body", strings.Join(path, "."), text[from:to]}))
			done = to
		case v.Type == gjson.JSON && len(path) < deepest && !strings.HasPrefix(v.Raw, "{{"):
			v.ForEach(func(name, member gjson.Result) bool {
				walk(member, append(path, gjson.Escape(name.String())))
				return true
			})
		}
	}
	walk(gjson.Parse(text), nil)
	return out.String() + text[done:]
}
