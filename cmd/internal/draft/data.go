package draft

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
)

var (
	// dataField matches that field of a target file, with the lines that belong to it.
	dataField     = regexp.MustCompile(`(?m)^data:.*\n?(?:[ \t-].*\n?)*`)
	passwordInURL = regexp.MustCompile(`://[^:/@]*:([^?]+)@|(?i:[?&;]\w*password)=([^&;]+)`)
	// readableURL has no log-in that passwordInURL would miss.
	readableURL = regexp.MustCompile(`^[\w+.:-]+://([^/?#]*@)?[\w.:,%\[\]-]*(/[^@?]*)?(\?[\w.]+=.*)?$`)
)

// SaveData makes the values of --data the field data of a target file. Passwords go into variables.
func SaveData(w io.Writer, file string, values []string) error {
	if len(values) == 0 {
		return nil
	}
	var entries []string
	passwords := map[string]string{}
	for _, value := range values {
		entry, err := dataEntry(file, value, passwords)
		if err != nil {
			return fmt.Errorf("--data: %w", err)
		}
		entries = append(entries, strconv.Quote(entry))
	}
	for name, password := range passwords {
		if err := os.Setenv(name, password); err != nil {
			return fmt.Errorf("--data: set %s: %w", name, err)
		}
	}
	line := "data: [" + strings.Join(entries, ", ") + "]"
	if written, err := writeDataField(file, line); !written || err != nil {
		return err
	}
	next := ""
	if len(passwords) > 0 {
		next = " Next time, set " + strings.Join(slices.Sorted(maps.Keys(passwords)), " and ") + "."
	}
	_, err := fmt.Fprintf(w, "Wrote %s into %s.%s\n", console.Printable(line), file, next)
	return err
}

// dataEntry is a value as the target file has it. It adds the passwords of a URL to those so far, by variable.
func dataEntry(file, value string, passwords map[string]string) (string, error) {
	if value == "dev" {
		return value, nil
	}
	if !strings.Contains(value, "://") {
		if _, err := os.Stat(value); err != nil { // it may be a log-in in another form, so it is not shown
			return "", errors.New("there is no such file; write dev, a URL such as postgres://localhost/shop, or the path of a dump")
		}
		if filepath.IsAbs(value) || filepath.Dir(file) == "." {
			return value, nil
		}
		return schedule.RelativePath(filepath.Dir(file), value), nil
	}
	if !readableURL.MatchString(value) {
		return "", errors.New("this URL cannot be read; in a password, write %2F for /, %3F for ? and %23 for #")
	}
	for _, m := range slices.Backward(passwordInURL.FindAllStringSubmatchIndex(value, -1)) {
		from, to, name := max(m[2], m[4]), max(m[3], m[5]), "IDEMSTORM_DATA_PASSWORD"
		if len(passwords) > 0 {
			name += fmt.Sprint("_", len(passwords)+1)
		}
		passwords[name], value = value[from:to], value[:from]+"${"+name+"}"+value[to:]
	}
	return value, nil
}

// writeDataField leaves a file as it is if it has the line, or would be wrong with it. A draft stays one.
func writeDataField(file, line string) (written bool, _ error) {
	before, err := specfile.Read(file)
	if err != nil {
		return false, fmt.Errorf("read the target file: %w", err)
	}
	text, isDraft := cutDraft(before)
	if dataField.Match(text) {
		text = dataField.ReplaceAllLiteral(text, []byte(line+"\n"))
	} else {
		text = fmt.Appendf(nil, "%s\n%s\n", bytes.TrimSuffix(text, []byte("\n")), line)
	}
	if isDraft {
		text = append(text, draftLine(text)...)
	}
	if _, err := target.Parse(file, text); err != nil || bytes.Equal(text, before) {
		return false, err
	}
	return true, os.WriteFile(file, text, 0o600) // in place, so that a link and the permissions stay
}
