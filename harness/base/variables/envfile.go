package variables

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// FromFile returns the environment with the variables of an env file. Errors never quote a value.
func FromFile(path string) (*Set, error) {
	data, err := textfile.Read(path, textfile.Settings)
	if err != nil {
		return nil, err
	}
	values, err := parseEnvFile(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return &Set{file: values}, nil
}

var (
	blankLines = regexp.MustCompile(`^(?:\s|#.*)*`)
	// The groups are the name, and the value in single quotes, in double quotes, or without quotes.
	assignment = regexp.MustCompile(`^(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*=` +
		`(?:[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|([^'"\s].*?)))??(?:[ \t]+#.*|[ \t]*)(?:\n|$)`)
	escapes = strings.NewReplacer(`\n`, "\n", `\"`, `"`, `\\`, `\`, `\${`, "$${", `\$`, "$")
)

func parseEnvFile(data []byte) (map[string]string, error) {
	text, err := textfile.Text(data)
	if err = cmp.Or(err, textfile.CheckUTF8(text)); err != nil {
		return nil, err
	}
	earlier, size := Set{file: map[string]string{}}, len(text)
	for rest := text; ; {
		if rest = rest[len(blankLines.FindString(rest)):]; rest == "" {
			return earlier.file, nil
		}
		line := func() int { return 1 + strings.Count(text[:len(text)-len(rest)], "\n") }
		m := assignment.FindStringSubmatch(rest)
		if m == nil {
			return nil, fmt.Errorf("line %d is no assignment; write NAME=value, and close any quotes", line())
		}
		value := escapes.Replace(m[3]) + m[4]
		for _, reference := range Reference.FindAllStringSubmatch(value, -1) {
			size += len(cmp.Or(os.Getenv(reference[1]), earlier.file[reference[1]]))
		}
		if err := textfile.Settings.Check(int64(size)); err != nil {
			return nil, fmt.Errorf("line %d: with its variables the file is %w", line(), err)
		}
		if value, err = earlier.Expand(value); err != nil {
			return nil, fmt.Errorf("line %d: a ${…} in %s has no value; set that variable above, or put the value in single quotes", line(), m[1])
		}
		earlier.file[m[1]], rest = m[2]+value, rest[len(m[0]):]
	}
}
