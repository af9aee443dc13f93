package browser

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"github.com/andybalholm/cascadia"
	"golang.org/x/net/html"
)

// Selector finds one value in a page.
type Selector struct {
	css       string
	element   cascadia.Selector
	attribute string
}

var withAttribute = regexp.MustCompile(`^(.*\S)\s+@([\w:-]+)$`)

// ParseSelector reads a CSS selector, which may be followed by an attribute: "form.pay @action".
func ParseSelector(text string) (s Selector, err error) {
	s.css = strings.TrimSpace(text)
	if m := withAttribute.FindStringSubmatch(s.css); m != nil {
		s.css, s.attribute = m[1], strings.ToLower(m[2])
	}
	if s.element, err = cascadia.Compile(s.css); err != nil {
		return s, fmt.Errorf("%q is no CSS selector (%w)", s.css, err)
	}
	return s, nil
}

// valueAttributes hold the value of an element. That of any other element is its text.
var valueAttributes = map[string]string{
	"input": "value", "button": "value", "option": "value", "meta": "content", "form": "action", "a": "href",
}

// Find returns the value of the first element that matches. isLink says that it is the address of a page.
func (s Selector) Find(page []byte) (value string, isLink bool, err error) {
	root, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return "", false, fmt.Errorf("the page cannot be read: %w", err)
	}
	element := s.element.MatchFirst(root)
	if element == nil {
		return "", false, fmt.Errorf("no element matches %s", s.css)
	}
	if s.attribute == "" {
		s.attribute = valueAttributes[element.Data]
	}
	if s.attribute == "" {
		return textOf(element), false, nil
	}
	for _, a := range element.Attr {
		if a.Key == s.attribute {
			return a.Val, a.Key == "action" || a.Key == "href", nil
		}
	}
	return "", false, fmt.Errorf("%s has no attribute %s", s.css, s.attribute)
}

func textOf(element *html.Node) string {
	var text strings.Builder
	for n := range element.Descendants() {
		if n.Type == html.TextNode {
			text.WriteString(n.Data)
		}
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

// HiddenValues returns the values of a page that a browser sends back by itself, each by its selector.
func HiddenValues(page []byte) map[string]string {
	values := map[string]string{}
	root, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return values
	}
	for _, element := range hidden.MatchAll(root) {
		attributes := map[string]string{}
		for _, a := range element.Attr {
			attributes[a.Key] = a.Val
		}
		selector := fmt.Sprintf("%s[name=%q]", element.Data, attributes["name"])
		if _, known := values[selector]; !known { // Find takes the first
			values[selector] = attributes[valueAttributes[element.Data]]
		}
	}
	return values
}

var hidden = cascadia.MustCompile("input[type=hidden][name], meta[name]")
