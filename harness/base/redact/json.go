package redact

import (
	"encoding/json"
	"strings"
)

// bytes redacts a body or a document. JSON stays JSON, even if it is one number.
func (p pass) bytes(b []byte) string {
	if json.Valid(b) {
		return p.document(string(b))
	}
	return p.text(string(b))
}

// document redacts valid JSON token by token. A decoder would lose the order and the spelling that requests are tested with.
func (p pass) document(s string) string {
	e := editor{text: s}
	current, around := nothing, []secrecy{nothing} // of the next value, and of the arrays and objects that hold it
	name, parents := "", []string{""}              // of the same
	for at := 0; at < len(s); {
		end := at + 1
		switch c := s[at]; {
		case c == '{' || c == '[':
			around, parents = append(around, current), append(parents, name)
		case c == '}' || c == ']':
			current, around = around[len(around)-1], around[:len(around)-1]
			name, parents = parents[len(parents)-1], parents[:len(parents)-1]
		case c == '"':
			end = endOfString(s, at)
			content, change := unquote(s[at:end]), p.text
			if isName := strings.HasPrefix(strings.TrimLeft(s[end:], " \t\r\n"), ":"); !isName && current != nothing {
				change = p.credential
			} else if !isName && p.isTyped(name, content) {
				change = p.secret
			} else if isName && around[len(around)-1] != everything {
				name, current = content, p.secrecyBelow(parents[len(parents)-1], content)
			}
			e.changeScalar(at, end, content, change)
		case c == '-' || c >= '0' && c <= '9':
			end = len(s) - len(strings.TrimLeft(s[at:], "0123456789+-.eE"))
			if number := s[at:end]; current >= scalars || len(number) >= unmistakable && p.known.values[number] {
				e.changeScalar(at, end, number, p.secret)
			}
		}
		at = end
	}
	return e.result()
}

// changeScalar writes a string in the place of a token, if its content changes.
func (e *editor) changeScalar(from, to int, content string, change func(string) string) {
	if changed := change(content); changed != content {
		quoted, _ := json.Marshal(changed) // a string never fails
		e.change(from, to, func(string) string { return string(quoted) })
	}
}

func endOfString(s string, at int) int {
	for at++; s[at] != '"'; at++ {
		if s[at] == '\\' {
			at++
		}
	}
	return at + 1
}

func unquote(token string) string {
	if !strings.Contains(token, `\`) {
		return token[1 : len(token)-1]
	}
	var content string
	_ = json.Unmarshal([]byte(token), &content) // the document is valid
	return content
}
