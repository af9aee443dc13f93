package specfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// parse returns the only document of a file as a resolved tree; nil if the file is empty or refused.
func parse(data []byte) (root ast.Node, err error) {
	defer func() {
		if v := recover(); v != nil { // the YAML library panics on some invalid files
			root, err = nil, fmt.Errorf("this is not YAML that can be read: %v", v)
		}
	}()
	if err := textfile.Settings.Check(int64(len(data))); err != nil {
		return nil, err
	}
	text, err := textfile.Text(data)
	if err != nil {
		return nil, err
	}
	if half := int(textfile.Settings / 2); len(text) > half { // the tokens of a whole file of brackets take 80 MiB
		if err := checkLimits(tokenize(text[:half])); err != nil {
			return nil, err
		}
	}
	tokens := tokenize(text)
	if err := checkLimits(tokens); err != nil {
		return nil, err
	}
	if err := checkCharacters(tokens, utf8.ValidString(text)); err != nil {
		return nil, err
	}
	if tokens, err = onlyDocument(tokens); err != nil {
		return nil, err
	}
	file, err := parser.Parse(joinColons(tokens), 0)
	if err != nil || len(file.Docs) == 0 || file.Docs[0].Body == nil {
		return nil, err
	}
	return resolveDocument(file.Docs[0].Body)
}

// YAML gives a meaning to the braces of {{port}} and ${TOKEN}. While a file is tokenized, Unicode noncharacters stand in
// for them, so that placeholders need no quotes.
var (
	placeholder = regexp.MustCompile(`\{\{ *[a-z][^{}\n'"]*\}\}|\$\{[A-Za-z_][^{}\n'"]*\}`)
	mask        = strings.NewReplacer("{", "\uFDD0", "}", "\uFDD1", ":", "\uFDD2", ",", "\uFDD3")
	unmask      = strings.NewReplacer("\uFDD0", "{", "\uFDD1", "}", "\uFDD2", ":", "\uFDD3", ",")
)

// tokenize returns the tokens of a text without its comments.
func tokenize(text string) token.Tokens {
	tokens := lexer.Tokenize(placeholder.ReplaceAllStringFunc(text, mask.Replace))
	for _, t := range tokens {
		if strings.Contains(t.Value, "\uFDD0") {
			t.Value = unmask.Replace(t.Value)
		}
	}
	return slices.DeleteFunc(tokens, func(t *token.Token) bool { return t.Type == token.CommentType })
}

// pasted matches what word processors and web pages put in the place of YAML's spaces and quotes.
var pasted = regexp.MustCompile(`^[“„‘]|(?:^-?|:)[\x{A0}\x{200B}\x{FEFF}]|[\x{A0}\x{200B}\x{FEFF}]$`)

// checkCharacters refuses characters that look right in an editor, and would change a value.
func checkCharacters(tokens token.Tokens, isUTF8 bool) error {
	for i, t := range tokens {
		inBlock := i > 0 && tokens[i-1].Indicator == token.BlockScalarIndicator
		switch {
		case !isUTF8 && strings.ContainsRune(t.Value, utf8.RuneError):
			return errorAt(t, "this text is not UTF-8; save the file as UTF-8")
		case t.Type == token.InvalidType && strings.Contains(t.Origin, "\t") && strings.Contains(t.Error, "character"):
			return errorAt(t, "YAML allows no tab here; indent with spaces")
		case t.Type == token.InvalidType && strings.HasPrefix(t.Value, "`") && t.Position.Column == 1:
			return errorAt(t, "this is a Markdown fence; remove the lines with backticks")
		case plain(t) && !inBlock && pasted.MatchString(t.Value):
			return errorAt(t, "%+q is a typographic quote or an invisible space; type a plain one, or put the text in plain quotes",
				strings.TrimLeft(pasted.FindString(t.Value), "-:"))
		}
	}
	return nil
}

// onlyDocument returns the tokens of the document that has content, and refuses a second one.
func onlyDocument(tokens token.Tokens) (content token.Tokens, err error) {
	var end *token.Token
	directiveLine := 0
	for _, t := range tokens {
		switch {
		case t.Type == token.DirectiveType && content == nil, t.Position.Line == directiveLine:
			directiveLine = t.Position.Line
		case t.Type == token.DocumentHeaderType, t.Type == token.DocumentEndType:
			if content != nil {
				end = t
			}
		case end != nil:
			return nil, errorAt(end, "a second YAML document begins here; remove the line %s, or move the rest to another file", end.Value)
		default:
			content = append(content, t)
		}
	}
	return content, nil
}

// joinColons mends texts such as db:migrate. In a list within braces, the YAML library takes them for mappings, because
// it does not ask for a space after the colon.
func joinColons(tokens token.Tokens) token.Tokens {
	var around []token.Type // the brackets and braces that are open
	for i := 0; i < len(tokens); i++ {
		switch t := tokens[i]; t.Type {
		case token.SequenceStartType, token.MappingStartType:
			around = append(around, t.Type)
		case token.SequenceEndType, token.MappingEndType:
			around = around[:max(0, len(around)-1)]
		case token.MappingValueType:
			inList := len(around) > 0 && around[len(around)-1] == token.SequenceStartType
			if !inList || i == 0 || i+1 == len(tokens) || !plain(tokens[i-1]) || !plain(tokens[i+1]) {
				continue
			}
			before, after := tokens[i-1], tokens[i+1]
			if after.Position.Line != t.Position.Line || after.Position.Column != t.Position.Column+1 {
				continue
			}
			joined := token.String(before.Value+":"+after.Value, before.Origin+":"+after.Origin, before.Position)
			if joined.Prev, joined.Next = before.Prev, after.Next; joined.Prev != nil {
				joined.Prev.Next = joined
			}
			if joined.Next != nil {
				joined.Next.Prev = joined
			}
			tokens = slices.Replace(tokens, i-1, i+2, joined)
			i--
		}
	}
	return tokens
}

// plain says whether a token is a value without quotation marks.
func plain(t *token.Token) bool {
	return t.CharacterType == token.CharacterTypeMiscellaneous && t.Indicator == token.NotIndicator
}
