package variables

import (
	"errors"
	"os"
	"regexp"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// Dialect says who reads an env file of the project.
type Dialect int

// The dialects.
const (
	// Library is the service itself. Its library may not expand variables, so a $ that names none stays: pa$$word.
	Library    Dialect = iota
	Compose            // Docker Compose
	ComposeRaw         // Docker Compose, with format: raw
)

// Skimmed is what could be read of an env file.
type Skimmed struct {
	Values  map[string]string
	Skipped []int // the lines that could not be read, from 1
}

// Skim returns what it can read of an env file that the service loads itself.
func Skim(path string) (map[string]string, error) {
	s, err := Library.Read(path, os.LookupEnv)
	return s.Values, err
}

// Read reads an env file with the parser of Docker Compose. lookup gives the variables that come before those of the
// file. The parser gets one assignment at a time, so that a line in another dialect hides no other line.
func (d Dialect) Read(path string, lookup dotenv.LookupFn) (Skimmed, error) {
	text, err := ReadText(path)
	if err != nil {
		return Skimmed{}, err
	}
	return d.skim(text, lookup), nil
}

// ReadText reads a file of the project's settings. It refuses a pipe, at which it might wait for ever.
func ReadText(path string) (string, error) {
	if info, err := os.Stat(path); err != nil {
		return "", err
	} else if !info.Mode().IsRegular() {
		return "", errors.New("it is no plain file")
	}
	data, err := textfile.Read(path, textfile.Settings)
	if err != nil {
		return "", err
	}
	return textfile.Text(data)
}

func (d Dialect) skim(text string, outer dotenv.LookupFn) Skimmed {
	s, line := Skimmed{Values: map[string]string{}}, 1
	var budget Budget
	lookup := func(name string) (string, bool) {
		if value, found := outer(name); found {
			return value, true
		}
		value, found := s.Values[name]
		return value, found
	}
	for text != "" {
		statement := d.firstStatement(text)
		if content := strings.TrimSpace(statement); content != "" && content[0] != '#' {
			values, err := d.parse(content, lookup, &budget)
			for name, value := range values {
				s.Values[name] = value
			}
			if err != nil {
				s.Skipped = append(s.Skipped, line)
			}
		}
		text, line = text[len(statement):], line+strings.Count(statement, "\n")
	}
	return s
}

// quotedValue matches an assignment up to the quotation mark that opens its value.
var quotedValue = regexp.MustCompile("^[ \t]*(?:export[ \t]+)?[^\\s=:#]+[ \t]*[=:][ \t]*[\"'`]")

// firstStatement is the first line, with the further lines of a value in quotation marks.
func (d Dialect) firstStatement(text string) string {
	endOfLine := func(from int) int {
		if at := strings.IndexByte(text[from:], '\n'); at >= 0 {
			return from + at + 1
		}
		return len(text)
	}
	line := text[:endOfLine(0)]
	opening := quotedValue.FindString(line)
	if opening == "" || d == ComposeRaw {
		return line
	}
	for at := len(opening); at < len(text); at++ {
		switch text[at] {
		case '\\':
			at++
		case opening[len(opening)-1]:
			return text[:endOfLine(at)]
		}
	}
	return line
}

var (
	errNoAssignment = errors.New("the line is no assignment")
	bareReference   = regexp.MustCompile(`\\\$|\$\$|\$[A-Za-z_]\w*`)
)

func (d Dialect) parse(statement string, lookup dotenv.LookupFn, budget *Budget) (map[string]string, error) {
	if d == ComposeRaw {
		if name, value, found := strings.Cut(statement, "="); found && name != "" {
			return map[string]string{name: value}, nil
		}
		return nil, errNoAssignment
	}
	opening := quotedValue.FindString(statement)
	switch end := strings.LastIndexByte(statement, '`'); {
	case d != Library, strings.HasSuffix(opening, "'"):
	case strings.HasSuffix(opening, "`") && end >= len(opening): // Node's dotenv has a third kind of quotation mark
		statement = opening[:len(opening)-1] + "'" + strings.ReplaceAll(statement[len(opening):end], "'", `\'`) + "'"
	case strings.Contains(statement, "$"):
		statement = bareReference.ReplaceAllStringFunc(statement, func(found string) string {
			if _, known := lookup(found[1:]); known || found[0] == '\\' {
				return found
			}
			return strings.ReplaceAll(found, "$", "$$")
		})
	}
	var values map[string]string
	err := budget.Expand(statement, lookup, func(lookup dotenv.LookupFn) (err error) {
		values, err = dotenv.UnmarshalWithLookup(statement+"\n", lookup)
		return err
	})
	if _, unnamed := values[""]; err != nil || unnamed {
		return nil, errors.Join(err, errNoAssignment)
	}
	return values, nil
}
