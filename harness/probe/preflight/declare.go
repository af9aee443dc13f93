package preflight

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Declare writes fixes into a target file. It edits the text, so that comments and layout stay. If the result does not
// say what it should, the file is left as it was.
func Declare(file string, fixes ...result.Fix) error {
	data, err := specfile.Read(file)
	if err != nil {
		return err
	}
	text := string(data)
	for _, fix := range fixes {
		var done bool
		if text, done = withDeclaration(text, fix); !done {
			return cannotEdit(file, fix.Line())
		}
	}
	if _, err := target.Parse(file, data); err != nil { // its variables may be unset now, so the edit cannot be validated
		return textfile.Rewrite(file, text)
	}
	return save(file, text)
}

// Declares reports whether a target file has a line, perhaps among further entries of its map or its list.
func Declares(file string, fix result.Fix) bool {
	data, err := specfile.Read(file)
	var has, line map[string]any
	return err == nil && specfile.Peek(file, data, &has) == nil && specfile.Peek("", []byte(fix.Line()), &line) == nil && contains(has, line)
}

func contains(has, part any) bool {
	if elements, isList := part.([]any); isList && len(elements) > 0 {
		all, _ := has.([]any)
		return !slices.ContainsFunc(elements, func(wanted any) bool {
			return !slices.ContainsFunc(all, func(element any) bool { return reflect.DeepEqual(element, wanted) })
		})
	}
	entries, isMap := part.(map[string]any)
	all, _ := has.(map[string]any)
	for key, entry := range entries {
		if !contains(all[key], entry) {
			return false
		}
	}
	return isMap || reflect.DeepEqual(has, part)
}

func cannotEdit(file, line string) error {
	return fmt.Errorf("%s: Idemstorm cannot edit a file of this form, and has changed nothing; add %s yourself", file, line)
}

func save(file, text string) error {
	if _, err := target.Parse(file, []byte(text)); err != nil {
		return fmt.Errorf("%s was not changed, because it would be wrong: %w", file, err)
	}
	return textfile.Rewrite(file, text)
}

// withDeclaration returns the text with a fix, and whether it says what it should.
func withDeclaration(text string, fix result.Fix) (edited string, done bool) {
	edited = withFix(text, fix)
	if longer, found := withLongForm(text, fix); found {
		edited = longer
	}
	path, value := `(?ms)^`+regexp.QuoteMeta(fix.Field)+`:`, fix.Value
	for m := nested.FindStringSubmatch(value); m != nil && !adds(text, edited, fix); m = nested.FindStringSubmatch(value) {
		path, value = path+`.*?[\s{,"']`+regexp.QuoteMeta(m[1])+`["']?:`, "{"+m[2]+"}"
		edited = withInnerElement(text, path, m[2])
	}
	return edited, adds(text, edited, fix)
}

// withFix puts a fix into its field at the top level of a YAML text, or adds the field at the end.
func withFix(text string, fix result.Fix) string {
	newline := "\n"
	if strings.Contains(text, "\r\n") {
		newline = "\r\n"
	}
	if fix.Field == fieldAccept {
		if edited, found := withAccepted(text, fix.Value, newline); found && adds(text, edited, fix) {
			return edited
		}
	}
	key := `(?m)^\x{FEFF}?` + regexp.QuoteMeta(fix.Field) + `:`
	find := func(pattern string) []int { return regexp.MustCompile(key + pattern).FindStringSubmatchIndex(text) }
	element, flow, block := fix.Value, `\[(\s*\])?`, `^( *- )`
	isMap := !fix.List && strings.HasPrefix(fix.Value, "{")
	if isMap {
		element, flow, block = strings.TrimSuffix(fix.Value[1:], "}"), `\{(\s*\})?`, `^( +)[^\s#]`
	}
	const space = `(?:\s|#.*\n)*?`
	switch inFlow, inBlock, scalar := find(space+flow), find(space+block), find(`[ \t]+([^\s#]+)`); {
	case !fix.List && !isMap:
		if scalar != nil {
			return text[:scalar[2]] + element + text[scalar[3]:]
		}
	case inFlow != nil && inFlow[2] >= 0: // it is empty
		return text[:inFlow[2]] + element + text[inFlow[2]:]
	case inFlow != nil:
		return text[:inFlow[1]] + element + ", " + text[inFlow[1]:]
	case inBlock != nil:
		return text[:inBlock[3]] + element + newline + text[inBlock[2]:]
	}
	if !strings.HasSuffix(text, "\n") {
		text += newline
	}
	return text + fix.Line() + newline
}

// longForm is an entry such as {"db:3306": {kind: mysql, database: shop}}. Its short form is "db:3306": mysql.
var longForm = regexp.MustCompile(`^\{"([^"]+)": (\{kind: (\w+),.*\})\}$`)

// withLongForm replaces the short form of an entry by the fix, which says more.
func withLongForm(text string, fix result.Fix) (edited string, found bool) {
	m := longForm.FindStringSubmatch(fix.Value)
	if m == nil {
		return "", false
	}
	at := regexp.MustCompile(regexp.QuoteMeta(m[1]) + `["']?:[ \t]+(` + m[3] + `)\b`).FindStringSubmatchIndex(text)
	if at == nil {
		return "", false
	}
	return text[:at[2]] + m[2] + text[at[3]:], true
}

// nested is a fix with one entry that is a map or a list, such as {bank.example: {may_be: lost}}.
var nested = regexp.MustCompile(`^\{"?([^"{]+?)"?: [{\[](.*)[}\]]\}$`)

// withInnerElement adds to the map or the list that follows the match of a pattern.
func withInnerElement(text, entry, element string) string {
	at := regexp.MustCompile(entry + `(?:[ \t]*[{\[]|[ \t]*(?:#[^\n]*?)?(\r?\n +(?:- )?))`).FindStringSubmatchIndex(text)
	switch {
	case at == nil:
		return text
	case at[2] < 0:
		return text[:at[1]] + element + ", " + text[at[1]:]
	}
	return text[:at[1]] + element + text[at[2]:]
}

// adds reports whether a YAML text says all that it said before, the fix, and nothing else.
func adds(before, after string, fix result.Fix) bool {
	var want, got, line map[string]any
	for text, into := range map[string]*map[string]any{before: &want, fix.Line(): &line, after: &got} {
		if specfile.Peek("", []byte(text), into) != nil {
			return false
		}
	}
	if want == nil || line == nil {
		return false
	}
	return reflect.DeepEqual(got, merged(want, line))
}

// merged is a value of a YAML text with that of a fix, whose elements come first.
func merged(old, added any) any {
	switch added := added.(type) {
	case []any:
		list, _ := old.([]any)
		return append(added, list...)
	case map[string]any:
		entries, isMap := old.(map[string]any)
		if !isMap && old != nil && added["kind"] != old { // only the long form of a store replaces a value
			return old
		}
		for key, entry := range added {
			added[key] = merged(entries[key], entry)
		}
		for key, entry := range entries {
			if _, found := added[key]; !found {
				added[key] = entry
			}
		}
	}
	return added
}
