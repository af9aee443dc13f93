package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/google/renameio/v2"
	"golang.org/x/net/http/httpguts"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file has the format in which clicks are saved. It holds no data of the stores: those would keep the schema, the
// sessions and the built files from before a fix.

const clicksVersion = 1

// Clicks are the requests of a person, in the order of their answers.
type Clicks struct {
	Schema    int       `json:"schema"`
	Time      time.Time `json:"time"`
	Port      int       `json:"port"`                // on which the service has listened
	Variables []string  `json:"variables,omitempty"` // for which exported requests have ${NAME}
	Requests  []*Click  `json:"requests"`
	Full      bool      `json:"full,omitempty"` // later ones were not saved
}

// Click is one request, with what is needed of its answer.
type Click struct {
	Method   string      `json:"method"`
	Path     string      `json:"path"`
	Header   http.Header `json:"header"`
	Body     []byte      `json:"body,omitempty"`
	Text     string      `json:"text,omitempty"`      // in place of Body, if exported clicks have a body that can be read
	TooLarge bool        `json:"too_large,omitempty"` // so its body is missing
	Action   string      `json:"action,omitempty"`    // the server action that exported clicks call; see builtActions
	AtMS     int64       `json:"at_ms"`               // since Clicks.Time

	Status  int               `json:"status"`
	LeadsTo string            `json:"leads_to,omitempty"` // the path of a redirect
	Cookies map[string]string `json:"cookies,omitempty"`  // that the answer has set
	Gives   []Value           `json:"gives,omitempty"`    // what later requests use of the answer

	Route string   `json:"route,omitempty"` // for which it stands; "" if it only leads to others
	Work  []string `json:"work,omitempty"`  // what it must change again; see mainWorkOf
}

func (c *Click) request() Request {
	return Request{Method: c.Method, Path: c.Path, Header: c.Header, Body: c.Body}
}

// whyUnplayable is "" for a click that can be sent again.
func (c *Click) whyUnplayable() string {
	switch {
	case c.TooLarge:
		return "its request was too large to save"
	case c.request().isOfSocket():
		return overSocket
	}
	return ""
}

// ClicksFile is where the clicks for a target file are saved.
func ClicksFile(targetFile string) string {
	return filepath.Join(testbed.ClicksDir(targetFile), filepath.Base(targetFile)+".clicks")
}

// LoadClicks reads such a file. lookup returns the value of a variable of exported clicks, or "".
func LoadClicks(file string, lookup func(name string) string) (c Clicks, _ error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return c, fmt.Errorf("no clicks are saved in %s", file)
	}
	if err != nil {
		return c, err
	}
	if text, err = textfile.Decode(text); err != nil {
		return c, fmt.Errorf("%s is damaged: %w", file, err)
	}
	var head struct{ Schema int }
	_ = json.Unmarshal(text, &head) // the next call finds the same mistake
	err = json.Unmarshal(text, &c)
	if head.Schema > clicksVersion {
		return c, fmt.Errorf("%s has version %d, and this Idemstorm reads only version %d; upgrade it", file, head.Schema, clicksVersion)
	}
	if err != nil {
		return c, fmt.Errorf("%s is damaged: %s", file, mistakeInJSON(text, err))
	}
	if lack := c.lack(); lack != "" {
		return c, fmt.Errorf("%s is damaged: %s", file, lack)
	}
	if err := c.fillIn(lookup); err != nil {
		return c, fmt.Errorf("%s: %w", file, err)
	}
	for i, r := range c.Requests {
		if _, err := url.ParseRequestURI(r.Path); err != nil { // a variable may hold the whole path
			return c, fmt.Errorf("%s is damaged: request %d needs a path, such as /orders", file, i+1)
		}
	}
	return c, nil
}

// lack says what the clicks need to be played; "" for nothing.
func (c Clicks) lack() string {
	for i, r := range c.Requests {
		if r == nil || r.Header == nil || !httpguts.ValidHeaderFieldName(r.Method) {
			return fmt.Sprintf(`request %d needs "method" and "header"`, i+1)
		}
		for _, values := range r.Header {
			if len(values) == 0 {
				return fmt.Sprintf("request %d has a header without a value", i+1)
			}
		}
	}
	if c.Schema <= 0 || len(c.Requests) == 0 || c.Port <= 0 || c.Port > math.MaxUint16 {
		return `it needs "schema", a valid "port", and "requests"`
	}
	return ""
}

// save replaces the file at once. Only its owner can read it at any moment, since it has what was typed into a log-in.
func (c Clicks) save(file string) error {
	dir := filepath.Dir(file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(dir), 0o755), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, ".gitignore"), []byte("# Your clicks, with passwords and cookies.\n*\n"), 0o600); err != nil {
		return err
	}
	data, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return renameio.WriteFile(file, append(data, '\n'), 0o600, renameio.WithTempDir(dir), renameio.WithStaticPermissions(0o600))
}
