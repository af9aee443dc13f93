package mongostore

import (
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
)

// A command on documents names their collection.
var (
	onDocuments  = regexp.MustCompile(`^(?:find|count|distinct|aggregate|insert|update|delete|findAndModify) (\S+) `)
	counting     = regexp.MustCompile(`^count\b|\$count\b|\$sum\b`)
	takenIndex   = regexp.MustCompile(`^n 0 .*\bE11000 `)
	noDocuments  = regexp.MustCompile(`"firstBatch":\[\]|^n 0 |^lastErrorObject \{"n":0\b`)
	hasDocuments = regexp.MustCompile(`"firstBatch":\[\{|^lastErrorObject \{"n":[1-9]`)
	hasFailed    = regexp.MustCompile(`^(?:errorLabels \S+ )?ok 0\b`) // as after a write conflict
	hasAborted   = regexp.MustCompile(`^errorLabels \S*"TransientTransactionError"`)
)

func readCommand(s *step.Step) {
	s.Counts = counting.MatchString(s.Text) || counting.MatchString(s.Full)
	if m := onDocuments.FindStringSubmatch(s.Text); m != nil {
		s.Object = m[1]
	}
}

func readAnswer(o *step.Outcome) {
	o.None = slices.ContainsFunc(o.Tags, noDocuments.MatchString) || slices.ContainsFunc(o.Tags, hasFailed.MatchString)
	o.Found = slices.ContainsFunc(o.Tags, hasDocuments.MatchString) // a poll that finds work is no idle one
	o.Duplicate = slices.ContainsFunc(o.Tags, takenIndex.MatchString)
	if slices.ContainsFunc(o.Tags, hasAborted.MatchString) {
		o.After = durable.Undone
	}
}
