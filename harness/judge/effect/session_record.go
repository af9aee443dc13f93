package effect

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// sessionRecord is a row, taken apart as a session.
type sessionRecord struct {
	fits    bool // it holds its identity, times, one document, and nothing else; or it is a visit
	isVisit bool // it has a time, and says from where and with which browser the client came
	times   values
	content map[string]delta.Node // the other columns
}

func recordsOf(c Change) (was, is sessionRecord) {
	return readRecord(c.Old, c.identity()), readRecord(c.New, c.identity())
}

func readRecord(row []byte, id string) sessionRecord {
	r := sessionRecord{times: values{}, content: map[string]delta.Node{}}
	documents, others := map[string]bool{}, 0
	var beside []delta.Node // all but the identity and the times
	for column, value := range delta.Columns(row) {
		outer, member, isMember := strings.Cut(column, ".") // a store may list the members of a document as columns
		switch inner := value.Unwrap(); {
		case !isMember && isTime(value.String()):
			r.times[path{Column: column}] = value.String()
			continue
		case value.String() == id:
		case strings.HasPrefix(member+".", "0."): // a list
			others++
		case isMember, inner.IsObject(), isSerialised(inner.Text()):
			documents[outer] = true
		default:
			others++
		}
		r.content[column] = value
		if value.String() != id {
			beside = append(beside, value)
		}
	}
	r.isVisit = len(r.times) > 0 && describesVisit(beside)
	r.fits = len(documents) == 1 && others == 0 || r.isVisit
	return r
}

func isTime(text string) bool {
	_, inDays, _ := evidence.AmountOrTime(text)
	return inDays
}

// plainValue matches words, numbers, addresses, sentences and tokens.
var plainValue = regexp.MustCompile(`^[\pL\d_.,@+'!?-]{0,64}(\s+[\pL\d_.,@+'!?-]{0,64})*$`)

func isSerialised(text string) bool { return !plainValue.MatchString(text) }

var withoutZone = regexp.MustCompile(`[T ]\d\d:\d\d:[\d.]+$`)

// endsAfter reports whether the record has a deadline. A time without a zone may be the present in that of now.
func (r sessionRecord) endsAfter(now time.Time) bool {
	_, east := now.Zone()
	for _, text := range r.times {
		present := newClock(now, now).to
		if withoutZone.MatchString(text) {
			present += float64(max(east, 0))
		}
		days, _, _ := evidence.AmountOrTime(text)
		if days*day > present {
			return true
		}
	}
	return false
}

// OpenSession returns the change of a session without its deadline, and with its document unpacked if that can be read.
func OpenSession(c Change) Change {
	was, is := recordsOf(c)
	c.Old, c.New, c.Writes = was.opened(), is.opened(), nil
	return c
}

// SessionMembers names the members of the document that a session has after a change, if that can be read.
func SessionMembers(c Change) (names []string) {
	for at := range delta.Flatten(OpenSession(c).New) {
		if parts := strings.Split(at.String(), "."); len(parts) > 1 {
			addLine(&names, pattern(parts[1]))
		}
	}
	return names
}

// opened is nil for no row.
func (r sessionRecord) opened() []byte {
	if len(r.content) == 0 {
		return nil
	}
	columns := map[string]json.RawMessage{}
	for column, value := range r.content {
		columns[column] = unpack(value)
	}
	row, _ := json.Marshal(columns) // each is valid JSON
	return row
}

// packed matches base64 at the start of a text. A time and a signature may follow.
var packed = regexp.MustCompile(`^\W?([\w+/-]+)`)

var toURLAlphabet = strings.NewReplacer("+", "-", "/", "_")

// unpack returns the JSON object that a text has in base64, perhaps compressed, and any other value as it is.
func unpack(value delta.Node) []byte {
	const largest = 1 << 20
	found := packed.FindStringSubmatch(value.Text())
	if found == nil {
		return []byte(value.JSON())
	}
	data, _ := base64.RawURLEncoding.DecodeString(toURLAlphabet.Replace(found[1])) // the result is checked below
	inflated, err := zlib.NewReader(bytes.NewReader(data))
	if err == nil {
		data, _ = io.ReadAll(io.LimitReader(inflated, largest))
	}
	if !json.Valid(data) || !delta.Read(data).IsObject() {
		return []byte(value.JSON())
	}
	return data
}

// OnlyRenews reports whether an update has changed nothing but times that were set before.
func OnlyRenews(c Change) bool {
	if c.Old == nil || c.New == nil {
		return false
	}
	was, is := recordsOf(c)
	for _, u := range delta.Of(was.opened(), is.opened()) {
		if !isTime(u.Old) || !isTime(u.New) {
			return false
		}
	}
	return len(was.times) == len(is.times)
}
