package specfile

import (
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// parse returns the only document of a file as a resolved tree; nil if the file is empty or refused.
func parse(data []byte) (*yaml.Node, error) {
	if err := textfile.Settings.Check(int64(len(data))); err != nil {
		return nil, err
	}
	text, err := textfile.Text(data)
	if err != nil {
		return nil, err
	}
	limit := loaderlimits.DepthFunc(func(depth int, _ *loaderlimits.DepthContext) error { return checkDepth(depth) })
	loader, err := yaml.NewLoader(strings.NewReader(mask(text)), yaml.WithPlugin(loaderlimits.New(limit)))
	if err != nil {
		return nil, err
	}
	var root *yaml.Node
	for {
		var document yaml.Node
		switch err := loader.Load(&document); {
		case errors.Is(err, io.EOF):
			return resolveDocument(root)
		case err != nil:
			return nil, withAdvice(err, text)
		case len(document.Content) == 0 || isNull(document.Content[0]) && document.Content[0].Value == "":
		case root != nil:
			return nil, errorAt(&document, "a second YAML document begins here; remove the line ---, or move the rest to another file")
		default:
			root = document.Content[0]
		}
	}
}

// withAdvice replaces the library's message about a line that was pasted from elsewhere.
func withAdvice(err error, text string) error {
	syntax, is := errors.AsType[*yaml.LoadError](err)
	lines := strings.Split(text, "\n")
	if !is || syntax.Mark.Line < 1 || syntax.Mark.Line > len(lines) {
		return err
	}
	switch line := lines[syntax.Mark.Line-1]; {
	case strings.HasPrefix(strings.TrimLeft(line, " "), "\t"):
		syntax.Message = "YAML allows no tab here; indent with spaces"
	case strings.HasPrefix(line, "```"):
		syntax.Message = "this is a Markdown fence; remove the lines with backticks"
	case strings.HasPrefix(syntax.Message, "unknown anchor"):
		syntax.Message = noAnchor
	}
	return syntax
}

// While a file is parsed, Unicode noncharacters stand in for what YAML would misread or refuse: the braces of {{port}}
// and ${TOKEN}, so that placeholders need no quotes; the backslashes of a JSON escape such as \ud83d\ude00; and bytes
// that are not UTF-8, which do no harm in a comment. Control characters and U+2028 move to Unicode's last plane.
const (
	notUTF8   = "\uFDD5"
	lastPlane = 0x100000
)

var (
	maskedPart = regexp.MustCompile(`\{\{ *[a-z][^{}\n'"]*\}\}|\$\{[A-Za-z_][^{}\n'"]*\}`)
	maskMarks  = strings.NewReplacer("{", "\uFDD0", "}", "\uFDD1", ":", "\uFDD2", ",", "\uFDD3")
	showMarks  = strings.NewReplacer("\uFDD0", "{", "\uFDD1", "}", "\uFDD2", ":", "\uFDD3", ",", "\uFDD4", `\`)
	pair       = regexp.MustCompile(`(?i)\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})`)
	maskedPair = regexp.MustCompile(`\x{FDD4}u(....)\x{FDD4}u(....)`)
)

func mask(text string) string {
	text = strings.Replace(strings.ToValidUTF8(text, notUTF8), "%YAML 1.2\n---", "%YAML 1.1\n---", 1) // the library knows only that directive
	text = pair.ReplaceAllString(text, "\uFDD4u${1}\uFDD4u${2}")
	text = strings.Map(func(r rune) rune {
		if r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp) {
			return r + lastPlane
		}
		return r
	}, text)
	return maskedPart.ReplaceAllStringFunc(text, maskMarks.Replace)
}

// unmasked is the text of a scalar.
func unmasked(n *yaml.Node) string {
	text := n.Value
	if n.Style&yaml.DoubleQuotedStyle != 0 {
		text = maskedPair.ReplaceAllStringFunc(text, func(found string) string {
			halves := maskedPair.FindStringSubmatch(found)
			high, _ := strconv.ParseUint(halves[1], 16, 16) // mask has matched four digits
			low, _ := strconv.ParseUint(halves[2], 16, 16)
			return string(utf16.DecodeRune(rune(high), rune(low)))
		})
	}
	return strings.Map(func(r rune) rune { return r % lastPlane }, showMarks.Replace(text))
}
