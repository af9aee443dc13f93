package prompt

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/rejudge"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/stages"
)

// AcceptRecommended answers the open questions of a test as they recommend. It returns the target file.
func AcceptRecommended(out io.Writer, dirs []string, file string) (string, error) {
	if len(dirs) > 1 || !rejudge.IsTest(dirs[0]) {
		return "", errors.New("--accept: name one directory that idemstorm test has written")
	}
	test, err := stages.Rejudge(dirs[0], file)
	if err != nil {
		return "", err
	}
	if test.Unread != "" {
		return "", errors.New("--accept: " + test.Unread + "\nTo write into that file or another one all the same, name it with --target")
	}
	open := openQuestions(test.Result)
	if len(recommended(open...)) == 0 {
		fmt.Fprintln(out, "No open question recommends a line, so nothing was written.")
	}
	return test.Target, writeFixes(out, test.Target, recommended(open...)...)
}

// openQuestions asks about each route without a key by itself, since a log-in may repeat and a checkout must not.
func openQuestions(r combined.Result) (open []result.Question) {
	const repeating result.QuestionKind = "repeating"
	for _, q := range r.Judge().Questions {
		if q.Kind != repeating {
			open = append(open, q.Question)
		}
	}
	for _, route := range slices.Clone(r.Routes) {
		r.Routes = []combined.Route{route}
		for _, q := range r.Judge().Questions {
			if q.Kind == repeating {
				open = append(open, q.Question)
			}
		}
	}
	return open
}

// recommended lists the lines that a review recommends, each once.
func recommended(questions ...result.Question) (fixes []result.Fix) {
	for _, q := range questions {
		for _, f := range q.Fixes {
			if f.Recommended && !slices.ContainsFunc(fixes, func(old result.Fix) bool { return old.Line() == f.Line() }) {
				fixes = append(fixes, f)
			}
		}
	}
	return fixes
}

// writeFixes writes each line that fits into a target file, and says so.
func writeFixes(out io.Writer, file string, fixes ...result.Fix) (failed error) {
	for _, fix := range fixes {
		if err := preflight.Declare(file, fix); err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		fmt.Fprintf(out, "Wrote %s into %s.\n", console.Printable(fix.Line()), file)
	}
	return failed
}
