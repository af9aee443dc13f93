package record

import (
	"regexp"
	"strings"
)

var (
	graphQLStart = regexp.MustCompile(`^(?:\s|#.*\n)*(?:(?:mutation|query|subscription|fragment)\b[^{]*)?\{`)
	graphQLToken = regexp.MustCompile(`(?s:""".*?""")|"(?:[^"\\]|\\.)*"|#.*|(?:@|\.\.\.\s*(?:on\s+)?)?\w+(?:\s*:)?|[(){}]`)
)

// rootFields lists what one operation of a GraphQL document calls: refund for "mutation Back { r: refund(id: 1) { ok } }".
// An empty name takes the first operation.
func rootFields(document, name string) (fields []string, mutates bool) {
	if !graphQLStart.MatchString(document) {
		return nil, false
	}
	var head []string // the words before the braces, such as mutation and Back
	depth := 0
	for _, token := range graphQLToken.FindAllString(document, -1) {
		switch {
		case token == "{" || token == "(":
			depth++
		case token == "}" && depth == 1:
			head = append(head, "", "")
			if head[0] != "fragment" && (name == "" || head[1] == name || head[1] == "") {
				return fields, head[0] == "mutation"
			}
			head, fields, depth = nil, nil, 0
		case token == ")" && depth == 1: // those were the types of the variables
			fields, depth = nil, 0
		case token == "}" || token == ")":
			depth--
		case strings.ContainsAny(token, `"#@.:`): // a text, a comment, a directive, a fragment or an alias
		case depth == 0:
			head = append(head, token)
		case depth == 1 && token != "__typename":
			fields = append(fields, token)
		}
	}
	return nil, false
}
