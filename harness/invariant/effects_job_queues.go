package invariant

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// questionAboutJobQueue is the one question for all places that may be the records of an unknown job library.
func questionAboutJobQueue(d effect.Difference) verdict.Question {
	whole := d.JobQueue.String()
	q := verdict.Question{Kind: verdict.AmbiguousPlace, Place: whole, Owner: whole}
	q.Text = whole + " may hold the records of a job library that Idemstorm does not know. " +
		"Describe that library under job_libraries, and Idemstorm also lets its delays and leases pass."
	if len(d.Example) > 0 {
		q.Example = d.Example[len(d.Example)-1].String()
	}
	q.Tentative = len(d.JobQueue.Parts) == 1 // another stage may also have seen its channels
	var parts []string
	for _, p := range d.JobQueue.Parts {
		parts = append(parts, p.Declaration())
	}
	q.Fixes = []verdict.Fix{
		{If: "it only holds jobs, whose work is still compared", Field: "not_compared", Value: strings.Join(parts, ", "), List: true, Recommended: true},
		declare(d, "this part of it is an effect", "once"),
	}
	return q
}
