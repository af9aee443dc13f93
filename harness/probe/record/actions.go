package record

import (
	"bytes"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// A front controller has one path, and its query names the action. This file tells such a query from one with data.

// queryWord is a parameter whose value may name something in the code: it is no id, no token and no path.
type queryWord struct{ name, value string }

var identifier = regexp.MustCompile(`^[A-Za-z]+(?:[_./-][A-Za-z]+)*$`)

func (r Request) queryWords() (words []queryWord) {
	for _, f := range r.fields(request.Query) {
		if identifier.MatchString(f.Value) && !ofSession.MatchString(f.Name) {
			words = append(words, queryWord{f.Name, f.Value})
		}
	}
	return words
}

// actions has, by path, the parameters that the service writes as words into the addresses of its own forms. The data
// of a form go into its body, so those words say which form it is.
type actions map[string][]string

func (a actions) learn(req Request, page answer) {
	base, err := url.ParseRequestURI(req.Path)
	if err != nil || !strings.Contains(page.header.Get("Content-Type"), "html") {
		return
	}
	for _, address := range formAddresses(page.body) {
		to, err := base.Parse(address)
		if err != nil {
			continue
		}
		form := Request{Path: to.RequestURI()}
		path := strings.Join(form.segments(), "/")
		for _, word := range form.queryWords() {
			if !slices.Contains(a[path], word.name) {
				a[path] = append(a[path], word.name)
			}
		}
	}
}

// formAddresses lists those that have a query.
func formAddresses(page []byte) (addresses []string) {
	tokens := html.NewTokenizer(bytes.NewReader(page))
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		for _, a := range token.Attr {
			if (token.Data == "form" && a.Key == "action" || a.Key == "formaction") && strings.Contains(a.Val, "?") {
				addresses = append(addresses, a.Val)
			}
		}
	}
	return addresses
}

// of is the part of a query that names the action, with its question mark; "" for none.
func (a actions) of(r Request) string {
	var pairs []string
	words := r.queryWords()
	for _, name := range a[strings.Join(r.segments(), "/")] {
		if at := slices.IndexFunc(words, func(w queryWord) bool { return w.name == name }); at >= 0 {
			pairs = append(pairs, name+"="+words[at].value)
		}
	}
	if len(pairs) == 0 {
		return ""
	}
	return "?" + strings.Join(pairs, "&")
}

// actionMarks serves where no form was seen. A word of the query that is in none of the changes is no data, so it may
// have chosen other code.
func (k *Kept) actionMarks() []string {
	var pairs []string
	for _, word := range k.queryWords() {
		isStored := slices.ContainsFunc(k.Changes, func(c effect.Change) bool {
			return strings.Contains(strings.ToLower(c.Row+string(c.Old)+string(c.New)), strings.ToLower(word.value))
		})
		if !isStored {
			pairs = append(pairs, word.name+"="+word.value)
		}
	}
	if len(pairs) == 0 || !k.writes() {
		return nil
	}
	slices.Sort(pairs)
	return []string{"?" + strings.Join(pairs, "&")}
}
