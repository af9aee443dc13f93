package record

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

const standInPrefix = "from-answer-"

// standIns replace what the service has drawn, such as a session. The player puts the new values in their places.
type standIns struct {
	byText  map[string]string
	given   map[string]bool // by Value.key
	secrets *clickSecrets
}

func (x *standIns) standIn(text string) string {
	if x.byText[text] == "" {
		x.byText[text] = fmt.Sprint(standInPrefix, len(x.byText)+1)
	}
	return x.byText[text]
}

// replace replaces the cookies of a click, and the long texts that answers have given.
func (x *standIns) replace(c Click) *Click {
	ofAnswer := func(v Value) string {
		if !x.given[v.key()] {
			return v.Text
		}
		return x.standIn(v.Text)
	}
	ofCookie := func(_, value string) string {
		if len(value) < shortestValue || x.secrets.isConfigured(value) { // such as a language, or a key of the env file
			return value
		}
		return x.standIn(value)
	}
	req := walkerFor(c.request(), ofAnswer).request(c.request())
	for i, line := range req.Header["Cookie"] {
		req.Header["Cookie"][i] = replacePairs(cookiePair, line, ofCookie)
	}
	c.Path, c.Header, c.Body = req.Path, req.Header, req.Body
	c.Cookies, c.Gives = maps.Clone(c.Cookies), slices.Clone(c.Gives)
	for name, value := range c.Cookies {
		c.Cookies[name] = ofCookie(name, value)
	}
	for i, v := range c.Gives {
		x.given[v.key()] = x.mayBeToken(v)
		c.Gives[i].Text = ofAnswer(v)
	}
	return &c
}

// mayBeToken leaves a number, an address and a short name readable, unless a result hides them.
func (x *standIns) mayBeToken(v Value) bool {
	isAddress := strings.HasPrefix(v.Text, "http") && !strings.Contains(v.Text, "?")
	isLong := len(v.Text) >= 2*shortestValue || v.Kind == "" && ofSession.MatchString(v.Place)
	return (isLong && !isAddress || v.Kind == "" && x.secrets.hides(v.Text)) && strings.Trim(v.Text, "0123456789") != ""
}
