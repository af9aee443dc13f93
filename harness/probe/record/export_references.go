package record

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// This file reads and writes the references to variables in exported clicks: ${NAME}, and ${NAME:url} for a value that
// is percent-encoded. While a request is rewritten, a mark of digits stands for each reference. Digits need no escape
// in any format, and a JSON number stays a number.

const (
	markPrefix  = "907185263049172839405162"
	markPattern = markPrefix + `\d{9}`
	urlEncoded  = ":url"
)

var anyMark = regexp.MustCompile(markPattern)

// marks has the text that each mark stands for.
type marks map[string]string

func (m marks) add(text string) (mark string) {
	mark = fmt.Sprintf("%s%09d", markPrefix, len(m))
	m[mark] = text
	return mark
}

func (m marks) resolve(text string) string {
	return anyMark.ReplaceAllStringFunc(text, func(mark string) string {
		if resolved, known := m[mark]; known {
			return resolved
		}
		return mark
	})
}

// fillIn makes exported clicks ready for the player.
func (c Clicks) fillIn(lookup func(name string) string) error {
	var pairs, missing []string
	values := marks{}
	for _, name := range c.Variables {
		value := lookup(name)
		if value == "" {
			missing = append(missing, name)
		}
		encoded := strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
		pairs = append(pairs, "${"+name+"}", values.add(value), "${"+name+urlEncoded+"}", values.add(encoded))
	}
	if len(missing) > 0 {
		return fmt.Errorf("set %s in the environment, to what the clicks have sent", strings.Join(missing, ", "))
	}
	mark := strings.NewReplacer(pairs...).Replace
	for _, r := range c.Requests {
		if r.Text != "" {
			r.Body, r.Text = []byte(r.Text), ""
		}
		if len(c.Variables) > 0 {
			marked := r.withTexts(mark)
			*r = marked.withFields(func(f request.Field) string {
				if f.In == request.Path { // a value may span several segments, so its slashes get no escape
					return f.Value
				}
				return values.resolve(f.Value)
			}).withTexts(values.resolve)
		}
	}
	return nil
}

// withFields returns a copy with the results of change for the fields of the path, the query, the body and the referring
// page. Each is escaped as its place demands.
func (c Click) withFields(change func(request.Field) string) Click {
	changed := c.request().read().Map(change)
	c.Path, c.Body, c.Header = changed.Path, []byte(changed.Body), c.Header.Clone()
	for i, page := range c.Header["Referer"] {
		c.Header["Referer"][i] = request.Request{Path: page}.Map(change).Path
	}
	return c
}

// withTexts returns a copy with the results of change for all texts that may hold a secret, as they are written.
func (c Click) withTexts(change func(string) string) Click {
	c.Path, c.Body = change(c.Path), []byte(change(string(c.Body)))
	c.Route, c.LeadsTo = change(c.Route), change(c.LeadsTo)
	c.Header, c.Cookies, c.Gives = c.Header.Clone(), maps.Clone(c.Cookies), slices.Clone(c.Gives)
	for _, name := range slices.Sorted(maps.Keys(c.Header)) {
		for i, value := range c.Header[name] {
			c.Header[name][i] = change(value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Cookies)) {
		c.Cookies[name] = change(c.Cookies[name])
	}
	for i, v := range c.Gives {
		words := strings.Split(v.Place, " ") // read as a sentence, "cookie visit_2024 #1" would name a secret
		for at, word := range words {
			words[at] = change(word)
		}
		c.Gives[i].Place, c.Gives[i].Text = strings.Join(words, " "), change(v.Text)
	}
	return c
}
