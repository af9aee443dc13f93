package effect

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// JobRecord describes records that a job library writes for itself.
type JobRecord struct {
	Library string   `json:"library"`
	Name    string   `json:"name"`           // regular expression for a whole key, a table, or the table of messages
	With    []string `json:"with,omitempty"` // regular expressions for members of such a key, row or message
}

// LostJobs is the open place for the work of jobs that their library has given up or lost.
var LostJobs = Place{Table: "lost jobs"}

// jobRecords recognises such records.
type jobRecords []jobRecordPattern

type jobRecordPattern struct {
	library string
	name    *regexp.Regexp
	with    []*regexp.Regexp
}

// newJobRecords leaves out a description with a wrong expression, so its records are compared.
func newJobRecords(records []JobRecord) (j jobRecords) {
	for _, r := range records {
		var all []*regexp.Regexp
		for _, expression := range append([]string{r.Name}, r.With...) {
			if whole, err := regexp.Compile(`(?s)^(?:` + expression + `)$`); err == nil {
				all = append(all, whole)
			}
		}
		if len(all) == 1+len(r.With) {
			j = append(j, jobRecordPattern{r.Library, all[0], all[1:]})
		}
	}
	return j
}

// databaseNumber stands before a key that is not in the first database.
var databaseNumber = regexp.MustCompile(`^(\w+ )?\d+/`)

// libraryOf returns the library that has made a change; "" for none.
func (j jobRecords) libraryOf(c Change) string {
	if !c.Store.holdsRows() && c.Store != Messages {
		return ""
	}
	name, row := c.Table, c.New
	if c.Store.HoldsKeys() {
		name = c.Row
	}
	if name = databaseNumber.ReplaceAllString(name, "$1"); row == nil {
		row = c.Old
	}
	lacks := func(member *regexp.Regexp) bool {
		for name := range membersOf(c.Store, row).Members {
			if member.MatchString(name) {
				return false
			}
		}
		return true
	}
	for _, r := range j { // a name alone does not show whose record it is
		if len(r.with) > 0 && r.name.MatchString(name) && !slices.ContainsFunc(r.with, lacks) {
			return r.library
		}
	}
	return ""
}

// membersOf is a row, or the payload of a message. A payload that is no object has the one member "value".
func membersOf(store Store, row []byte) delta.Node {
	if store != Messages {
		return delta.Read(row)
	}
	if payload := delta.Read([]byte(delta.At(row, "payload").String())); payload.IsObject() {
		return payload
	}
	return delta.Read([]byte(`{"value": null}`))
}

// IsJobRecord reports whether a job library has made a change for itself.
func (m *Model) IsJobRecord(c Change) bool { return m.jobs.has(c) }

func (j jobRecords) has(c Change) bool { return j.libraryOf(c) != "" }

// WithoutJobProgress drops the records of job libraries, unless one is a new job: a lasting row or hash, and no list.
func WithoutJobProgress(records []JobRecord, changes []Change) []Change {
	known := newJobRecords(records)
	if known.countNew(changes) > 0 {
		return changes
	}
	return slices.DeleteFunc(slices.Clone(changes), known.has)
}

// countNew counts the new jobs among some changes.
func (j jobRecords) countNew(changes []Change) (jobs int) {
	for _, c := range changes {
		if c.Old == nil && !c.Expires && c.Store != Messages && j.has(c) && len(delta.Columns(c.New)) > 1 {
			jobs++
		}
	}
	return jobs
}

// GivingUp is the count after a number of jobs were given up or may be lost. As many operations may lack their work.
func (n Operations) GivingUp(jobs int) Operations {
	jobs = min(jobs, n.Done)
	n.Done, n.Open = n.Done-jobs, n.Open+jobs
	return n
}
