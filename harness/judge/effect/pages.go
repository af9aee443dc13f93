package effect

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/net/html"
)

// This file takes apart an answer in HTML, XML or plain text. Its words stand for the members of JSON.

// The columns of the paths into a page.
const (
	inText   = null + "text"
	inMarkup = null + "markup" // which no reader sees, and where a CSRF token or the nonce of a script stands
)

var startsAsJSON = regexp.MustCompile(`^\s*(\{|\[\s*[\[\]{"\d-])`)

func (d *document) isPage() bool { return !startsAsJSON.MatchString(d.text) }

// parts returns a document whose members are those of an answer, or the words of its page.
func (d *document) parts() *document {
	if d.split != nil {
		return d.split
	}
	d.split = &document{flat: values{}}
	if !d.isPage() {
		d.split.flat = d.values()
		return d.split
	}
	root, err := html.Parse(strings.NewReader(d.text))
	if err != nil { // it is nested too deeply
		root = &html.Node{Type: html.TextNode, Data: d.text}
	}
	addNode(d.split.flat, path{Column: inText}, root)
	return d.split
}

// addNode numbers an element among those of its name, so that a list which grows moves nothing beside it.
func addNode(v values, at path, n *html.Node) {
	if n.Type == html.TextNode {
		addWords(v, at, n.Data)
		return
	}
	hides := func(a html.Attribute) bool {
		return a.Key == "hidden" || a.Key == "type" && strings.EqualFold(a.Val, "hidden")
	}
	if n.Data == "script" || n.Data == "style" || slices.ContainsFunc(n.Attr, hides) {
		at.Column = inMarkup
	}
	for _, a := range n.Attr {
		attribute := path{Column: inMarkup, Inner: at.Inner + "@" + a.Key}
		if n.Data == "input" && a.Key == "value" {
			attribute.Column = at.Column
		}
		addWords(v, attribute, a.Val)
	}
	seen := map[string]int{}
	for child := range n.ChildNodes() {
		name := ""
		if child.Type == html.ElementNode {
			name = child.Data
		}
		seen[name]++
		addNode(v, path{Column: at.Column, Inner: at.Inner + "/" + name + "#" + strconv.Itoa(seen[name])}, child)
	}
}

var timeOfDay = regexp.MustCompile(`(\b|T)\d\d?:\d\d(:\d\d([.,]\d+)?)?Z?\b`)

func addWords(v values, at path, text string) {
	isPunctuation := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for row, line := range strings.Split(timeOfDay.ReplaceAllString(text, ""), "\n") {
		for i, field := range strings.Fields(line) {
			word := strings.TrimFunc(field, isPunctuation)
			if word != "" {
				v[path{Column: at.Column, Inner: at.Inner + ":" + strconv.Itoa(row) + ":" + strconv.Itoa(i)}] = word
			}
		}
	}
}
