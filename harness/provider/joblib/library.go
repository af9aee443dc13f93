// Package joblib follows the jobs that a service queues through a library, such as BullMQ. Each library is one
// description in the folder libraries. A target file can add others in the same form.
package joblib

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
)

// Library describes how a job library keeps its jobs. Its scripts are Lua for Redis, and SQL for PostgreSQL. All but
// find run once for each name that find has returned. That name is ARGV[1] in Lua, and {{found}} elsewhere.
type Library struct {
	Name    string   `yaml:"name"`
	Store   string   `yaml:"store"`   // redis or postgres
	Find    string   `yaml:"find"`    // script that returns a row for each prefix, queue or schema that has the library's structure
	Records []Record `yaml:"records"` // what the library writes for itself
	Steps   string   `yaml:"steps"`   // regular expression for the steps that it sends by itself: SQL, or a Redis command with its keys
	Count   string   `yaml:"count"`   // script that returns rows of a queue and its numbers of waiting, running, failed and later jobs
	Hurry   string   `yaml:"hurry"`   // script that makes the waiting jobs due now; default: the test waits for them
	Release string   `yaml:"release"` // script that ends the leases of the running jobs; default: workers are not killed during a job
	Clear   string   `yaml:"clear"`   // script that removes the unfinished jobs from copied data, and returns a row if there were any; default: they run before the first request
	Loses   bool     `yaml:"loses"`   // a job can be in no place but the memory of a worker, so a kill or an outage can lose it

	Postpone string `yaml:"postpone"` // script that turns the waiting jobs of a recorded state into later ones, due in a day; default: clear removes them
	GivenUp  string `yaml:"given_up"` // message by which it announces a job that it gives up, such as PUBLISH {{found}}:failed; needed if count may miss such a job
}

// Record describes some of the records of a library.
type Record struct {
	Name string   `yaml:"name"` // regular expression for a whole key, a table, or messages such as NOTIFY channel
	With []string `yaml:"with"` // regular expressions for its columns, its fields in a hash or the members of a message; for other keys value, items, members or scores; for a plain message value
}

// Promise says what may happen to the jobs of a service.
type Promise struct {
	MayBe string `yaml:"may_be"` // lost: after a fault, the library may give a job up or lose it, but no work is repeated
}

// placeholder stands for a name that Library.Find has returned.
const placeholder = "{{found}}"

// column matches that placeholder, and {{found2}} to {{found9}} for the further columns of the name's row. Records and
// steps may have these. Lua gets them as ARGV[2] and so on.
var column = regexp.MustCompile(`\{\{found[2-9]?\}\}`)

// scripted names the drivers whose stores are a Scripter.
var scripted = []string{"redis", "postgres"}

//go:embed libraries/*.yaml
var files embed.FS

// Bundled lists the libraries that Idemstorm knows.
var Bundled = sync.OnceValue(func() (all []Library) {
	names, _ := fs.Glob(files, "libraries/*.yaml") // the pattern is valid
	for _, name := range names {
		var l Library
		data, err := files.ReadFile(name)
		if err = errors.Join(err, specfile.Decode(name, data, &l)); err != nil {
			panic(err) // a test reads them all
		}
		all = append(all, l)
	}
	return all
})

// With returns the bundled libraries and those of a target file, which replace bundled ones of the same name.
func With(declared []Library) []Library {
	bundled := slices.DeleteFunc(slices.Clone(Bundled()), func(b Library) bool {
		return slices.ContainsFunc(declared, func(d Library) bool { return strings.EqualFold(d.Name, b.Name) })
	})
	return append(bundled, declared...)
}

// Validate refuses a description that cannot be used. The error begins with the field.
func (l Library) Validate() error {
	switch {
	case l.Name == "":
		return errors.New("name: missing; write the name of the library")
	case !slices.Contains(scripted, l.Store):
		return fmt.Errorf("store: %q runs no scripts; write redis or postgres", l.Store)
	case l.Find == "":
		return errors.New("find: missing; write a script that returns a row for each prefix or schema of the library")
	case l.Count == "":
		return errors.New("count: missing; write a script that returns a queue, and its numbers of waiting, running, failed and later jobs")
	case len(l.Records) == 0:
		return errors.New("records: missing; write the keys or tables of the library, such as [{name: '{{found}}:wait', with: [items]}]")
	case l.Steps == "":
		return errors.New("steps: missing; write a regular expression for the steps with which workers take and finish jobs")
	}
	if _, err := regexp.Compile(fill(l.Steps, "x")); err != nil {
		return fmt.Errorf("steps: %w; correct the regular expression", err)
	}
	for i, r := range l.Records {
		if _, err := regexp.Compile(fill(r.Name, "x")); err != nil {
			return fmt.Errorf("records[%d].name: %w; correct the regular expression", i, err)
		} else if r.Name == "" {
			return fmt.Errorf("records[%d].name: missing; write a regular expression for a key or a table", i)
		} else if len(r.With) == 0 {
			return fmt.Errorf("records[%d].with: missing; write its columns, fields or members, since a name alone does not show whose record it is", i)
		}
		for _, member := range r.With {
			if _, err := regexp.Compile(member); err != nil {
				return fmt.Errorf("records[%d].with: %w; correct the regular expression", i, err)
			}
		}
	}
	return nil
}

// fill puts a row of Library.Find into a regular expression. A column that it lacks is empty.
func fill(pattern string, row ...string) string {
	return column.ReplaceAllStringFunc(pattern, func(name string) string {
		n, _ := strconv.Atoi(strings.Trim(name, "{found}")) // the first has no number
		if n = max(n, 1); n > len(row) {
			return ""
		}
		return regexp.QuoteMeta(row[n-1])
	})
}

// Use is a library that was found in a store, under one prefix, queue or schema.
type Use struct {
	*Library
	Found string

	more           []string // the further columns of its row
	steps, records *regexp.Regexp
}

// row is what Library.Find has returned for it.
func (u Use) row() []string { return append([]string{u.Found}, u.more...) }

// newUse needs a valid library, and a row of its Find that is not empty.
func newUse(l *Library, row []string) Use {
	u := Use{Library: l, Found: row[0], more: row[1:], steps: regexp.MustCompile("(?im)" + fill(l.Steps, row...))}
	var names []string
	for _, r := range u.OwnRecords() {
		names = append(names, "(?:"+r.Name+")")
	}
	u.records = regexp.MustCompile("^(?:" + strings.Join(names, "|") + ")$")
	return u
}

// OwnRecords are the records of the library, with the found name in their expressions.
func (u Use) OwnRecords() (records []Record) {
	for _, r := range u.Records {
		records = append(records, Record{fill(r.Name, u.row()...), r.With})
	}
	return records
}

// tableOfSQL matches a table that a query reads.
var tableOfSQL = regexp.MustCompile(`(?i)\b(?:FROM|JOIN)\s+([\w."]+)`)

// isReadBy reports whether a query reads a table of the library. Its records are tables if its own count reads one.
func (u Use) isReadBy(query string) bool {
	reads := func(query string) bool {
		return slices.ContainsFunc(tableOfSQL.FindAllStringSubmatch(query, -1), func(match []string) bool {
			return u.records.MatchString(strings.ReplaceAll(match[1], `"`, ""))
		})
	}
	return reads(query) && reads(strings.ReplaceAll(u.Count, placeholder, u.Found))
}
