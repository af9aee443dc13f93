package stages

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

// This file names the changes of a target file with which a saved test cannot be judged.

// edit is a field that has changed since the test.
type edit struct {
	field   string
	offered bool     // a question of the test has offered a line for it
	lines   []string // the offered lines that the file has now. Other values may be secrets, and are never shown
}

// edits is empty for a test of an earlier release, which has saved only one digest of all fields.
type edits []edit

func editsSince(saved combined.Saved, now combined.Source, file string) (list edits) {
	then := saved.Source
	if len(then.Fields) == 0 || now.Rest == then.Rest {
		return nil
	}
	var offers []result.Fix
	for _, q := range saved.Verdict.Questions {
		offers = append(offers, q.Fixes...)
	}
	fields := slices.AppendSeq(slices.Collect(maps.Keys(then.Fields)), maps.Keys(now.Fields))
	for _, field := range slices.Compact(slices.Sorted(slices.Values(fields))) {
		if then.Fields[field] == now.Fields[field] {
			continue
		}
		e := edit{field: field, offered: slices.Contains(saved.Pending, field)} // a saved verdict has replaced those questions
		for _, fix := range offers {
			e.offered = e.offered || fix.Field == field
			if fix.Field == field && !slices.Contains(e.lines, fix.Line()) && preflight.Declares(file, fix) {
				e.lines = append(e.lines, fix.Line())
			}
		}
		list = append(list, e)
	}
	return list
}

// areAnswers reports whether the user has only answered questions, so that the file still describes the tested service.
func (list edits) areAnswers() bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(e edit) bool { return !e.offered })
}

// pending lists the fields with an answer.
func (list edits) pending() (fields []string) {
	for _, e := range list {
		if e.offered {
			fields = append(fields, e.field)
		}
	}
	return fields
}

// where is such as " in schema and start".
func (list edits) where() string {
	var fields []string
	for _, e := range list {
		fields = append(fields, e.field)
	}
	if len(fields) == 0 {
		return ""
	}
	return " in " + strings.Join(fields, " and ")
}

// String is such as "mail: {may_be: repeated} and the change of start".
func (list edits) String() string {
	var parts []string
	for _, e := range list {
		parts = append(parts, cmp.Or(strings.Join(e.lines, " and "), "the change of "+e.field))
	}
	return cmp.Or(strings.Join(parts, " and "), "the other changes of the target file")
}
