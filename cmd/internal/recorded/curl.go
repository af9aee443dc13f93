package recorded

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/spf13/pflag"
)

// FromCurl makes a target file of a curl line, or of "@FILE" with one. Nothing in the line is run.
func FromCurl(line string, getenv func(string) string, s Service) (File, error) {
	line, err := orFile(line)
	if err != nil {
		return File{}, err
	}
	words, taken, err := shellWords(line, getenv)
	if err != nil {
		return File{}, err
	}
	if len(words) == 0 || strings.TrimSuffix(path.Base(words[0]), ".exe") != "curl" {
		return File{}, errors.New("the line must begin with curl")
	}
	r, err := parseCurl(words[1:])
	if err != nil {
		return File{}, err
	}
	return newDraft(s, taken).file(nil, r)
}

// Options that do not change what the request says, with their short forms. Those that choose a host are among them.
const (
	ignoredSwitches = "compressed silent/s show-error/S verbose/v include/i insecure/k location/L fail/f fail-with-body " +
		"globoff/g no-buffer/N ipv4/4 ipv6/6 http1.1 http2 path-as-is no-progress-meter basic"
	ignoredOptions = "output/o write-out/w max-time/m connect-timeout retry dump-header/D cookie-jar/c referer/e " +
		"proxy/x resolve connect-to unix-socket cacert"
)

// curlRequest collects the options of a curl line.
type curlRequest struct {
	request
	urls, data []string
	isJSON     bool
}

func parseCurl(args []string) (request, error) {
	c := curlRequest{request: request{header: http.Header{}}}
	flags := pflag.NewFlagSet("curl", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	for _, option := range strings.Fields(ignoredSwitches) {
		name, short, _ := strings.Cut(option, "/")
		flags.BoolP(name, short, false, "")
	}
	const read = "request/X url header/H user/u user-agent/A cookie/b oauth2-bearer " +
		"data/d data-ascii data-binary data-raw data-urlencode json "
	for _, option := range strings.Fields(read + ignoredOptions) {
		name, short, _ := strings.Cut(option, "/")
		flags.StringP(name, short, "", "")
	}
	err := flags.ParseAll(args, func(f *pflag.Flag, value string) error { return c.take(f.Name, value) })
	if other, is := errors.AsType[*pflag.NotExistError](err); is {
		return request{}, fmt.Errorf("curl's option %q is not supported; remove it, or write a target file", other.GetSpecifiedName())
	} else if err != nil {
		return request{}, err
	}
	if c.urls = append(c.urls, flags.Args()...); len(c.urls) != 1 {
		return request{}, fmt.Errorf("the line has %d URLs; write one, and put headers and the body in quotes", len(c.urls))
	}
	_, c.path = splitURL(c.urls[0])
	if len(c.data) > 0 {
		kind, between := formType, "&"
		if c.isJSON {
			kind, between = "application/json", ""
			c.header.Set("Accept", cmp.Or(c.header.Get("Accept"), kind))
		}
		c.header.Set("Content-Type", cmp.Or(c.header.Get("Content-Type"), kind))
		c.method, c.body = cmp.Or(c.method, http.MethodPost), strings.Join(c.data, between)
	}
	if origin, _ := splitURL(c.urls[0]); c.header.Get("Authorization") == "" {
		if u, err := url.Parse("http://" + origin); err == nil && u.User != nil {
			password, _ := u.User.Password()
			c.logIn(u.User.Username() + ":" + password)
		}
	}
	c.method = cmp.Or(c.method, http.MethodGet)
	return c.request, nil
}

func (c *curlRequest) take(option, value string) (err error) {
	switch option {
	case "request":
		c.method = strings.ToUpper(value)
	case "url":
		c.urls = append(c.urls, value)
	case "header":
		name, text, found := strings.Cut(value, ":")
		if !found && !strings.HasSuffix(value, ";") {
			return errors.New("-H: a header has no colon; write 'Name: value' in quotes")
		}
		if text = strings.TrimSpace(text); text != "" {
			c.header.Add(name, text)
		}
	case "user":
		c.logIn(value)
	case "oauth2-bearer":
		c.header.Set("Authorization", "Bearer "+value)
	case "user-agent":
		c.header.Set("User-Agent", value)
	case "cookie":
		if !strings.Contains(value, "=") {
			return errors.New("-b: a file of cookies is not read; write -b name=value")
		}
		c.header.Add("Cookie", value)
	case "data", "data-ascii", "data-binary", "data-raw", "data-urlencode", "json":
		value, err = curlData(option, value)
		c.data, c.isJSON = append(c.data, value), c.isJSON || option == "json"
	}
	return err
}

func (c *curlRequest) logIn(user string) {
	if !strings.Contains(user, unknown) {
		user = base64.StdEncoding.EncodeToString([]byte(user))
	}
	c.header.Set("Authorization", "Basic "+user)
}

// curlData is the part of the body that one option gives.
func curlData(option, value string) (string, error) {
	switch option {
	case "data-raw":
		return value, nil
	case "data-urlencode":
		name, text, named := strings.Cut(value, "=")
		if !named {
			return "", errors.New("--data-urlencode: write name=value")
		}
		return strings.TrimPrefix(name+"="+url.QueryEscape(text), "="), nil
	}
	text, err := orFile(value)
	if strings.HasPrefix(value, "@") && (option == "data" || option == "data-ascii") {
		text = strings.NewReplacer("\r", "", "\n", "").Replace(text)
	}
	return text, err
}

// orFile reads the file that a value names after an @.
func orFile(value string) (string, error) {
	if name, is := strings.CutPrefix(value, "@"); is {
		return readFile(name, 1)
	}
	return value, nil
}
