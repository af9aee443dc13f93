package redact

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file serves the files that a user commits. They have a variable wherever a result has a pseudonym.

// Replacer writes a text of the caller in the place of each secret.
type Replacer struct {
	Secrets *Redactor
	Keep    *regexp.Regexp // matches the placeholders of the caller, which stay even inside a secret
	With    func(secret string) string
}

// Text replaces the secrets in a text of any format. All other bytes stay as they are.
func (r Replacer) Text(text string) string { return r.replace(text, r.Secrets.find(text)) }

// Field replaces the secrets in the value of a field. path has the names of the objects around the field, and then its
// own name: {"card", "number"}. A name such as card[number] counts both as one name and as two.
func (r Replacer) Field(path []string, value string) string {
	var split []string
	for _, name := range path {
		for from, to := range words(name, "_-") {
			if strings.Trim(name[from:to], "0123456789") != "" { // an index says nothing
				split = append(split, name[from:to])
			}
		}
	}
	secrets := r.Secrets.find(nested(path, value))
	if !slices.Equal(split, path) {
		secrets = append(secrets, r.Secrets.find(nested(split, value))...)
	}
	isName := func(secret string) bool { // Text finds a secret that serves as a name
		return !strings.Contains(value, secret) && strings.Contains(strings.Join(path, "."), secret)
	}
	return r.replace(value, slices.DeleteFunc(secrets, isName))
}

// nested returns the JSON document that has a text at a path.
func nested(path []string, text string) string {
	var document any = text
	for _, name := range slices.Backward(path) {
		document = map[string]any{name: document}
	}
	encoded, _ := json.Marshal(document) // texts never fail
	return string(encoded)
}

func (r Replacer) replace(text string, secrets []string) string {
	var parts []string
	for _, secret := range secrets {
		if !strings.Contains(text, secret) { // it is escaped, as in a JSON document inside the text
			secret = text
		}
		for _, part := range r.Keep.Split(secret, -1) {
			if part == secret || Distinctive(part) {
				parts = append(parts, part)
			}
		}
	}
	if len(parts) == 0 {
		return text
	}
	slices.SortStableFunc(parts, func(a, b string) int { return len(b) - len(a) })
	var out strings.Builder
	kept := r.Keep.FindAllStringIndex(text, -1)
	for at := 0; at < len(text); {
		end := len(text)
		if len(kept) > 0 {
			end = kept[0][0]
		}
		found := slices.IndexFunc(parts, func(part string) bool { return strings.HasPrefix(text[at:end], part) })
		switch {
		case at == end:
			out.WriteString(text[at:kept[0][1]])
			at, kept = kept[0][1], kept[1:]
		case found >= 0:
			out.WriteString(r.With(parts[found]))
			at += len(parts[found])
		default:
			out.WriteByte(text[at])
			at++
		}
	}
	return out.String()
}

var anyPseudonym = regexp.MustCompile(fmt.Sprintf("%s[0-9a-f]{%d}", mark, 2*markedBytes))

// find redacts a text as a result does, and returns the secrets for which the pseudonyms stand.
func (r *Redactor) find(text string) (secrets []string) {
	behind := map[string]string{}
	restore := func(pseudonym string) string { return cmp.Or(behind[pseudonym], pseudonym) }
	redacted := walk(pass{Redactor: r, replace: func(secret string) string {
		pseudonym := r.pseudonym(secret)
		behind[pseudonym] = anyPseudonym.ReplaceAllStringFunc(secret, restore) // an earlier rule may have replaced a part
		return pseudonym
	}}, []byte(text))
	for _, pseudonym := range anyPseudonym.FindAllString(string(redacted), -1) {
		if secret := behind[pseudonym]; secret != "" {
			secrets = append(secrets, secret)
		}
	}
	return secrets
}
