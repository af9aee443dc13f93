package target

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/provider/browser"
)

// SetupStep is a request that is sent before the requests under test, to log in or to create what they need.
type SetupStep struct {
	For     SetupFor          `yaml:"for"` // run, user or key; default key
	Request Request           `yaml:"request"`
	Save    map[string]string `yaml:"save"` // names of placeholders, and where their values are in the answer: a member such as data.0.id, "header Location", "cookie NAME", "html SELECTOR" or "call POST /charges answer.id"
}

// SetupFor says how often a setup request is sent.
type SetupFor string

// The scopes of setup requests.
const (
	SetupForRun  SetupFor = "run"  // once, by the first user
	SetupForUser SetupFor = "user" // once for each user
	SetupForKey  SetupFor = "key"  // once for each key of each user
)

// SetupScopes are the scopes in the order in which their requests are sent.
var SetupScopes = []SetupFor{SetupForRun, SetupForUser, SetupForKey}

// Sender is a user with one of their keys.
type Sender struct {
	Key   string
	User  int64
	Setup string // names the setup requests of its endpoint; "" for those of the main one
}

// Saved are the values that setup requests have saved, by their names.
type Saved map[Sender]map[string]string

// UserField is the placeholder of setup requests for the user's name.
const UserField = "user"

var (
	savedName   = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	savedHeader = regexp.MustCompile(`^header +(\S+)$`)
)

// scope is the scope of a step with its default.
func (s SetupStep) scope() SetupFor {
	if s.For == "" {
		return SetupForKey
	}
	return s.For
}

// Steps are the main endpoint's setup steps of a scope, by their places in the file.
func (t Target) Steps(scope SetupFor) []int { return t.StepsOf(Sender{}, scope) }

// StepsOf is Steps for the endpoint of a sender.
func (t Target) StepsOf(sender Sender, scope SetupFor) (places []int) {
	if t.setups != nil {
		return slices.DeleteFunc(slices.Clone(t.setups[sender.Setup]), func(i int) bool { return t.Setup[i].scope() != scope })
	}
	for i, s := range t.Setup {
		if s.scope() == scope {
			places = append(places, i)
		}
	}
	return places
}

// Credentials lists the values of a setup step that requests send in a header.
func (t Target) Credentials(place int) (names []string) {
	headers := fmt.Sprint(t.Auth, t.Users)
	for _, e := range t.endpoints {
		headers += fmt.Sprint(e.Headers)
	}
	for name := range t.Setup[place].Save {
		if strings.Contains(headers, "{{"+name+"}}") {
			names = append(names, name)
		}
	}
	return names
}

// savedNames are the names of all saved values. If the seed command makes the users' tokens, {{token}} in auth stands for them.
func (t Target) savedNames() (names []string) {
	for _, s := range t.Setup {
		names = slices.AppendSeq(names, maps.Keys(s.Save))
	}
	return names
}

// requestFields are the placeholders of the requests under test.
func (t Target) requestFields() []string { return slices.Concat(bodyFields, t.savedNames()) }

// HasHeaderPlaceholder says whether headers have placeholders, so that they differ between requests of a user.
func (t Target) HasHeaderPlaceholder() bool { return t.fillsHeaders }

// HasTraceContext says whether the file sets a trace context, so that requests get no other.
func (t Target) HasTraceContext() bool { return t.tracesItself }

// SetupRequest is the request of a setup step. It has the headers of its user whose values are known by then. It carries no key unless the file says so.
func (t Target) SetupRequest(place int, base string, user map[string]string, v Values) (*http.Request, error) {
	if t.Record != "" && t.setups != nil { // a recorded request has had a key of its own
		sum := sha256.Sum256(fmt.Append(nil, v.Key, place))
		v.Seed, v.Key = v.Key, t.Key.Of(KeyBytes(sum[:16]))
	}
	return t.newRequest(fmt.Sprintf("setup[%d].request", place), t.Setup[place].Request, base, user, v)
}

// newRequest makes a request that is not under test. field names it in errors.
func (t Target) newRequest(field string, r Request, base string, user map[string]string, v Values) (*http.Request, error) {
	known := slices.AppendSeq(slices.Clone(bodyFields), maps.Keys(v.Saved))
	v.loaded = t.loaded
	fill := func(text string) (string, bool) {
		filled, err := parseTemplate(text, known)
		return string(filled.fill(nil, v)), err == nil
	}
	path, _ := fill(r.Path) // validate has refused unknown names
	filled, _ := r.Body.parse(known)
	body := string(filled.fill(nil, v))
	req, err := http.NewRequest(r.method(), strings.TrimSuffix(base, "/")+path, strings.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("%s.path: %w", field, err)
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	for _, headers := range []map[string]string{user, r.Headers} {
		for name, text := range headers {
			if value, complete := fill(text); complete {
				req.Header.Set(name, value)
			}
		}
	}
	dropEmptyType(req.Header)
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host) // the connection follows the URL
	if cookies := browser.Jar(v.Saved).Header(path, req.Header.Get("Cookie")); cookies != "" {
		req.Header.Set("Cookie", cookies)
	}
	if t.receivesWebhooks(r.Path) {
		t.Webhook.Sign(req.Header, []byte(body), time.Now())
	}
	return req, nil
}

func (r Request) method() string {
	if r.Method == "" {
		return http.MethodPost
	}
	return r.Method
}

// ReadSetup takes the values of a setup step from its answer. An error says which field to correct.
func (t Target) ReadSetup(place int, answer *http.Response, body []byte) (map[string]string, error) {
	s, values := t.Setup[place], map[string]string{}
	t.Redactor().Learn([]any{body, answer.Header})
	shown := strings.TrimSpace(fmt.Sprintf("%d %.160s", answer.StatusCode, strings.Join(strings.Fields(history.Text(t.Redactor().JSON(body))), " ")))
	// A form may answer with a cookie and another page.
	redirects := len(t.Setup) > 0 && (answer.StatusCode == http.StatusFound || answer.StatusCode == http.StatusSeeOther)
	for _, from := range s.Save {
		redirects = redirects || savedHeader.MatchString(from) && answer.StatusCode/100 == 3
	}
	if answer.StatusCode/100 != 2 && !redirects {
		cure := "its path, headers and body"
		switch answer.StatusCode {
		case http.StatusUnauthorized, http.StatusForbidden:
			cure = "its headers, and auth or users[].headers"
		case http.StatusNotFound, http.StatusMethodNotAllowed:
			cure = "its method and path"
		}
		return nil, fmt.Errorf("setup[%d].request: %s %s was answered %s; check %s", place, s.Request.method(), s.Request.Path, shown, cure)
	}
	if len(t.Setup) > 0 {
		browser.Jar(values).Keep(answer.Cookies(), requestedURL(answer).Path, time.Now())
	}
	for _, name := range slices.Sorted(maps.Keys(s.Save)) {
		from, value := s.Save[name], ""
		if savedFromCall.MatchString(from) { // see ReadSetupCalls
			continue
		}
		if header := savedHeader.FindStringSubmatch(from); header != nil {
			value = answer.Header.Get(header[1])
			if strings.EqualFold(header[1], "Set-Cookie") {
				value, _, _ = strings.Cut(value, ";") // as it is sent back
			} else if u, err := url.Parse(value); err == nil && u.Host != "" {
				value = u.RequestURI() // requests have paths
			}
		} else if m := savedByBrowser.FindStringSubmatch(from); m != nil {
			var err error
			if value, err = readAsBrowser(m[1], m[2], answer, body); err != nil {
				return nil, fmt.Errorf("setup[%d].save.%s: %s %s was answered %d, but %w",
					place, name, s.Request.method(), s.Request.Path, answer.StatusCode, err)
			}
		} else if member := gjson.GetBytes(body, from); member.Type == gjson.String {
			value = member.Str
		} else if member.Type != gjson.Null {
			value = member.Raw
		}
		if value == "" || strings.ContainsAny(value, "\r\n\x00") && savedHeader.MatchString(from) {
			return nil, fmt.Errorf("setup[%d].save.%s: %s %s was answered %s, where %s has no value; write where it is, such as data.id, or header Location",
				place, name, s.Request.method(), s.Request.Path, shown, from)
		}
		values[name] = value
		t.hideSaved(name, value)
	}
	return values, nil
}

// validateSetup checks the setup steps. A step can use what was saved before it.
func (t Target) validateSetup() error {
	all := map[string]bool{}
	for _, scope := range SetupScopes {
		for _, i := range t.Steps(scope) {
			s, field, known := t.Setup[i], fmt.Sprintf("setup[%d].", i), slices.Concat(bodyFields, []string{UserField}, slices.Sorted(maps.Keys(all)))
			switch {
			case !slices.Contains(methods, s.Request.method()):
				return fmt.Errorf("%srequest.method: %q is unknown; write one of %s", field, s.Request.Method, strings.Join(methods, ", "))
			case !isPathStart(s.Request.Path):
				return fmt.Errorf("%srequest.path: %q does not begin with a slash; write the path alone, such as /login", field, s.Request.Path)
			}
			texts := map[string]string{"path": s.Request.Path, "body": s.Request.Body.Text}
			for name, value := range s.Request.Headers {
				if !headerName.MatchString(name) {
					return fmt.Errorf("%srequest.headers: %q is no name of a header; write one such as Authorization", field, name)
				}
				texts["headers."+name] = value
			}
			for _, name := range slices.Sorted(maps.Keys(texts)) {
				if _, err := parseTemplate(texts[name], known); err != nil {
					return fmt.Errorf("%srequest.%s: %w; a request for each %s can use what an earlier one has saved for the same %s", field, name, err, scope, scope)
				}
			}
			for _, name := range slices.Sorted(maps.Keys(s.Save)) {
				switch {
				case !savedName.MatchString(name) || slices.Contains(bodyFields, name) || name == UserField:
					return fmt.Errorf("%ssave: %q cannot be a placeholder; write a new name such as session", field, name)
				case name == "token" && len(t.Seed.Command) > 0:
					return fmt.Errorf("%ssave.token: {{token}} is what seed.command prints; write another name such as session", field)
				case all[name]:
					return fmt.Errorf("%ssave.%s: another request saves a value of this name; write another one", field, name)
				case strings.TrimSpace(s.Save[name]) == "":
					return fmt.Errorf("%ssave.%s: missing; write where the value is in the answer, such as data.id, or header Location", field, name)
				}
				if err := validateSelector(s.Save[name]); err != nil {
					return fmt.Errorf("%ssave.%s: %w; write one such as html input[name=_csrf]", field, name, err)
				}
				if err := validateSavedCall(s.Save[name]); err != nil {
					return fmt.Errorf("%ssave.%s: %w", field, name, err)
				}
				all[name] = true
			}
		}
	}
	if i := slices.IndexFunc(t.Setup, func(s SetupStep) bool { return !slices.Contains(SetupScopes, s.scope()) }); i >= 0 {
		return fmt.Errorf("setup[%d].for: %q is unknown; write run, user or key", i, t.Setup[i].For)
	}
	return nil
}

// isPathStart says whether a path begins with a slash, or with a saved value that does.
func isPathStart(path string) bool {
	return strings.HasPrefix(path, "/") || strings.HasPrefix(path, "{{")
}
