package recorded

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// FromCurl makes a target file of curl lines, or of "@FILE" with some. It tests the last request; the others are its
// setup. Nothing in a line is run.
func FromCurl(lines []string, getenv func(string) string, s Service) (File, error) {
	sh := shell{getenv: getenv, taken: map[string]string{}, assigned: map[string]string{}}
	var steps []*step
	var texts []string
	leftOut := 0
	jars := map[string]bool{}
	for _, line := range lines {
		line, err := orFile(line, "")
		if err != nil {
			return File{}, err
		}
		texts = append(texts, line)
		commands, err := sh.read(line)
		if err != nil {
			return File{}, err
		}
		var copied []*step
		for _, command := range commands {
			r, err := parseCurl(command, jars)
			if err != nil {
				return File{}, err
			}
			copied = append(copied, &step{request: r, save: command.save})
		}
		flow := s.flowOfCopyAll(copied)
		steps = append(steps, flow...)
		leftOut += len(copied) - len(flow)
	}
	if len(steps) == 0 {
		return File{}, errNotOneCommand
	}
	leaveCookiesToSetup(steps)
	file, err := newDraft(s, sh.taken).file(steps)
	if leftOut > 0 {
		tested := steps[len(steps)-1]
		path, _, _ := strings.Cut(tested.path, "?")
		file.Note = fmt.Sprintf("Chose %s %s, and left out %d of the copied requests", tested.method, path, leftOut)
	}
	file.warnOfBraces(strings.Join(texts, "\n"))
	return file, err
}

// Options of curl, with their short forms. The ignored ones do not change what the request says; those that choose a
// host are among them.
const (
	switches = "get/G globoff/g"
	options  = "request/X url url-query header/H user/u user-agent/A cookie/b cookie-jar/c oauth2-bearer " +
		"data/d data-ascii data-binary data-raw data-urlencode json form/F form-string"
	ignoredSwitches = "compressed silent/s show-error/S verbose/v include/i insecure/k location/L location-trusted fail/f " +
		"fail-with-body no-buffer/N ipv4/4 ipv6/6 http1.1 http2 path-as-is no-progress-meter progress-bar/# basic " +
		"remote-name/O retry-all-errors"
	ignoredOptions = "output/o write-out/w max-time/m connect-timeout retry retry-delay max-redirs dump-header/D referer/e " +
		"proxy/x noproxy resolve connect-to unix-socket cacert"
)

// curlRequest collects the options of a curl line.
type curlRequest struct {
	request
	stdin                         string
	urls, query, data, cookieJars []string
	jars                          map[string]bool // files that this line or an earlier one writes cookies to
	parts                         map[string]int  // how many -F have each name
	removed                       []string        // names of headers
	isJSON, isGet, globOff        bool
}

func parseCurl(command curlCommand, jars map[string]bool) (request, error) {
	c := curlRequest{request: request{header: http.Header{}}, stdin: command.stdin, jars: jars}
	flags := pflag.NewFlagSet("curl", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	for option := range strings.FieldsSeq(switches + " " + ignoredSwitches) {
		name, short, _ := strings.Cut(option, "/")
		flags.BoolP(name, short, false, "")
	}
	for option := range strings.FieldsSeq(options + " " + ignoredOptions) {
		name, short, _ := strings.Cut(option, "/")
		flags.StringP(name, short, "", "")
	}
	err := flags.ParseAll(command.args, func(f *pflag.Flag, value string) error { return c.take(f.Name, value) })
	if other, is := errors.AsType[*pflag.NotExistError](err); is {
		return request{}, fmt.Errorf("curl's option %q is not supported; remove it, or write a target file", other.GetSpecifiedName())
	} else if err != nil {
		return request{}, err
	}
	if c.urls = append(c.urls, flags.Args()...); len(c.urls) != 1 {
		return request{}, fmt.Errorf("the line has %d URLs; write one, and put headers and the body in quotes", len(c.urls))
	}
	if c.isGet {
		c.query, c.data = append(c.query, c.data...), nil
	}
	err = cmp.Or(c.setURL(), c.setBody())
	c.method = cmp.Or(c.method, http.MethodGet)
	return c.request, err
}

// unglob undoes the escapes by which browsers keep curl from reading brackets as ranges.
var unglob = strings.NewReplacer(`\[`, "[", `\]`, "]", `\{`, "{", `\}`, "}")

// setURL sets the path, and what depends on the host: its user and its cookies.
func (c *curlRequest) setURL() error {
	if name := toFillIn.FindString(c.urls[0]); name != "" {
		return fmt.Errorf("the URL has the placeholder %s; write a value in its place", name)
	}
	c.keepSite(c.urls[0])
	authority, path := splitURL(c.urls[0])
	c.host = authority
	if c.path = path; !c.globOff {
		c.path = unglob.Replace(path)
	}
	for _, pair := range c.query {
		if strings.Contains(c.path, "?") {
			c.path += "&" + pair
		} else {
			c.path += "?" + pair
		}
	}
	if u, err := url.Parse("http://" + authority); err == nil && u.User != nil && c.header.Get("Authorization") == "" {
		password, _ := u.User.Password()
		c.logIn(u.User.Username() + ":" + password)
	}
	for _, file := range c.cookieJars {
		if file == "" || c.jars[file] { // the test keeps the cookies of setup itself
			continue
		}
		pairs, err := cookiesOfFile(file, hostname(authority))
		if err != nil {
			return err
		}
		c.header["Cookie"] = append(c.header["Cookie"], pairs...)
	}
	return nil
}

func (c *curlRequest) setBody() error {
	switch isMultipart := len(c.form)+len(c.files) > 0; {
	case isMultipart && len(c.data) > 0:
		return errors.New("-F and -d both give the body; keep one of them")
	case isMultipart:
		c.method = cmp.Or(c.method, http.MethodPost)
		c.header.Set("Content-Type", "multipart/form-data")
	case len(c.data) > 0:
		kind, between := formType, "&"
		if c.isJSON {
			kind, between = "application/json", ""
			c.header.Set("Accept", cmp.Or(c.header.Get("Accept"), kind))
		}
		c.header.Set("Content-Type", cmp.Or(c.header.Get("Content-Type"), kind))
		c.method, c.body = cmp.Or(c.method, http.MethodPost), strings.Join(c.data, between)
		if slices.Contains(c.removed, "Content-Type") {
			c.header.Set("Content-Type", "")
		}
		if slices.Contains(c.removed, "Accept") {
			c.header.Del("Accept")
		}
	}
	return nil
}

func (c *curlRequest) take(option, value string) (err error) {
	switch option {
	case "request":
		c.method = strings.ToUpper(value)
	case "url":
		c.urls = append(c.urls, value)
	case "header":
		err = c.addHeaders(value)
	case "user":
		c.logIn(value)
	case "oauth2-bearer":
		c.header.Set("Authorization", "Bearer "+value)
	case "user-agent":
		c.header.Set("User-Agent", value)
	case "cookie":
		if strings.Contains(value, "=") {
			c.header.Add("Cookie", value)
		} else {
			c.cookieJars = append(c.cookieJars, value)
		}
	case "cookie-jar":
		c.jars[value] = true
	case "get":
		c.isGet = true
	case "globoff":
		c.globOff = true
	case "url-query":
		value, err = c.dataOf("data-urlencode", value)
		c.query = append(c.query, value)
	case "form", "form-string":
		err = c.addPart(option, value)
	case "data", "data-ascii", "data-binary", "data-raw", "data-urlencode", "json":
		file, isFile := strings.CutPrefix(value, "@")
		value, err = c.dataOf(option, value)
		c.data, c.isJSON = append(c.data, value), c.isJSON || option == "json"
		if isFile && file != "-" && (option == "json" || option == "data-binary") {
			c.bodyFile = bodyFile{file, value}
		}
	}
	return err
}

// addHeaders takes a header, or a file with one in each line. "Name:" removes a header, and "Name;" sends it empty.
func (c *curlRequest) addHeaders(value string) error {
	lines, err := orFile(value, c.stdin)
	if !strings.HasPrefix(value, "@") {
		lines = strings.ReplaceAll(value, "\n", " ")
	}
	for line := range strings.Lines(lines) {
		line = strings.TrimSpace(line)
		name, text, found := strings.Cut(line, ":")
		switch text = strings.TrimSpace(text); {
		case line == "":
		case !found && strings.HasSuffix(line, ";"):
			c.header.Add(strings.TrimSuffix(line, ";"), "")
		case !found:
			return errors.New("-H: a header has no colon; write 'Name: value' in quotes")
		case text == "":
			c.removed = append(c.removed, http.CanonicalHeaderKey(name))
		default:
			c.header.Add(name, text)
		}
	}
	return err
}

func (c *curlRequest) logIn(user string) {
	if !strings.Contains(user, unknown) {
		user = base64.StdEncoding.EncodeToString([]byte(user))
	}
	c.header.Set("Authorization", "Basic "+user)
}

// dataOf is the part of the body that one option gives.
func (c *curlRequest) dataOf(option, value string) (string, error) {
	switch option {
	case "data-raw":
		return value, nil
	case "data-urlencode":
		name, text, named := strings.Cut(value, "=")
		var err error
		if before, file, hasFile := strings.Cut(value, "@"); !named && hasFile {
			name = before
			text, err = orFile("@"+file, c.stdin)
		} else if !named {
			name, text = "", value
		}
		return strings.TrimPrefix(name+"="+queryEscape(text), "="), err
	}
	text, err := orFile(value, c.stdin)
	if strings.HasPrefix(value, "@") && (option == "data" || option == "data-ascii") {
		text = strings.NewReplacer("\r", "", "\n", "").Replace(text)
	}
	return text, err
}

// orFile reads the file that a value names after an @. The name - is standard input.
func orFile(value, stdin string) (string, error) {
	switch name, isFile := strings.CutPrefix(value, "@"); {
	case !isFile:
		return value, nil
	case name != "-":
		return readFile(name, 1)
	case stdin == "":
		return "", errors.New("@- has no input; add a heredoc, or name a file")
	}
	return stdin, nil
}
