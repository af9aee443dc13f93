package evidence

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Place is a text to search for credentials, line by line.
type Place struct {
	Name string // table or file, as Set.Secrets names it
	Text io.Reader
}

// Pattern recognises a credential by its form. Match is slow, so it is tried only on lines that contain Trigger, in lower or upper case.
type Pattern struct {
	Name    string
	Trigger string
	Match   *regexp.Regexp
}

// A value that begins with a star or a bracket is a redaction, not a credential.
const shownValue = `["']?\s*[:=]\s*\\?["']?[^\s"'*\[<\\,}]{4,}`

// Patterns are the forms of credentials that are searched for in addition to the known secrets.
var Patterns = []Pattern{
	{"bearer token", "bearer", regexp.MustCompile(`(?i)bearer\s+[a-z0-9._~+/=-]{8,}`)},
	{"password", "passw", regexp.MustCompile(`(?i)passw(or)?d` + shownValue)},
	{"secret", "secret", regexp.MustCompile(`(?i)secret` + shownValue)},
	{"API key", "api", regexp.MustCompile(`(?i)api[_-]?key` + shownValue)},
	{"token", "token", regexp.MustCompile(`(?i)(access|refresh|session|auth|id)[_-]?token` + shownValue)},
	{"password in a URL", "://", regexp.MustCompile(`(?i)[a-z]+://[^\s:/@"]*:[^\s@/"*]+@`)},
	{"provider key", "sk_", regexp.MustCompile(`\b[sr]k_(live|test)_[A-Za-z0-9]{8,}`)},
	{"JSON web token", "eyj", regexp.MustCompile(`\b` + redact.WebToken)},
	{"private key", "private key-", regexp.MustCompile(`-----BEGIN [A-Z ]*PRIVATE KEY-----`)},
}

// longestLine bounds a log line. A longer line is searched in pieces.
const longestLine = 1 << 20

// ScanSecrets searches places for the known secrets and for Patterns. Each row that it returns names the place, the line (from 1) and the kind of
// credential, never the credential itself. scanned counts the lines. Secrets shorter than 8 bytes are ignored: they would match by chance.
func ScanSecrets(places []Place, secrets []string) (found []history.Row, scanned int64, err error) {
	known := map[string][]string{}
	for _, s := range secrets {
		if len(s) >= prefix {
			known[s[:prefix]] = append(known[s[:prefix]], s)
		}
	}
	found = []history.Row{}
	for _, p := range places {
		rows, lines, err := p.scan(known)
		found = append(found, rows...)
		scanned += lines
		if err != nil {
			return found, scanned, fmt.Errorf("search %s for credentials: %w", p.Name, err)
		}
	}
	return found, scanned, nil
}

// RecordBodies returns the stored answers as places to search, each named by its record.
func RecordBodies(records []Record) []Place {
	var places []Place
	for _, r := range records {
		if r.Body != "" {
			places = append(places, Place{Name: "idempotency_keys.response_body of record " + r.ID, Text: strings.NewReader(r.Body)})
		}
	}
	return places
}

func (p Place) scan(known map[string][]string) (found []history.Row, lines int64, err error) {
	reader := bufio.NewReaderSize(p.Text, longestLine)
	for {
		raw, err := reader.ReadSlice('\n')
		if len(raw) > 0 {
			lines++
			if what := findSecret(string(raw), known); what != "" {
				found = append(found, history.Row{
					Table: p.Name, ID: strconv.FormatInt(lines, 10), Fields: map[string]string{"looks_like": what},
				})
			}
		}
		if errors.Is(err, io.EOF) {
			return found, lines, nil
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return found, lines, err
		}
	}
}

// prefix is the length of the prefix by which known secrets are found. So thousands of them cost one look-up for each byte.
const prefix = 8

// findSecret says what kind of credential a line contains, or "". known has the secrets by their prefix.
func findSecret(line string, known map[string][]string) string {
	for i := 0; len(known) > 0 && i+prefix <= len(line); i++ {
		for _, s := range known[line[i:i+prefix]] {
			if strings.HasPrefix(line[i:], s) {
				return "a credential of this run"
			}
		}
	}
	lower := strings.ToLower(line)
	for _, p := range Patterns {
		if strings.Contains(lower, p.Trigger) && p.Match.MatchString(line) {
			return p.Name
		}
	}
	return ""
}
