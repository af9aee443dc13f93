package preflight

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// jobError is how untested names the question about a job that crashes.
const jobError = "job-error"

// markJobLogs notes where the logs end of the processes that may run a job.
func (c *targetCheck) markJobLogs() service.LogMarks {
	if len(c.Bed.Companions) == 0 && c.ops.Waits().Effects > 0 {
		return service.MarkLogs(c.Bed)
	}
	return service.MarkLogsOf(c.Bed.Companions)
}

// askAboutCrashedJob keeps a service from passing whose job crashes after a plain request, since the rest of that job
// is never tested. It sends one more request only if the controls, which began at some marks, have left a stack trace.
// The check ends if an answer of the test may be the reason.
func (c *targetCheck) askAboutCrashedJob(ctx context.Context, since service.LogMarks, invented []string) {
	if slices.Contains(c.Target.Untested, jobError) || process.Crash(since.Text()) == "" {
		return
	}
	logs := c.markJobLogs()
	plain := controls.Fresh(controls.WithClient(c.Client), 0).As(operation.Experiment)
	ended, err := c.ops.Run(ctx, plain)
	crash := process.Crash(logs.Text())
	if err != nil || !ended.Executed || crash == "" { // the caller asks ctx
		return
	}
	q, mayBeOurs := aboutCrashedJob(c.Target, crash, ended.Window.Changes, invented)
	note := CheckNote{Unjudged, q.String()}
	if mayBeOurs {
		note.Kind = Fails
	}
	c.ask(note, q)
}

// missedMember finds the member that an error names, in Python, Node and Ruby.
var missedMember = regexp.MustCompile(`(?:KeyError(?:: |\()|reading |key not found: :?)['"]?(\w+)`)

// aboutCrashedJob offers an answer for the last call whose answer the test has invented.
func aboutCrashedJob(t target.Target, crash string, changes []effect.Change, invented []string) (q result.Question, mayBeOurs bool) {
	q.Kind = result.Unfinished
	q.Text = fmt.Sprintf("The job of a plain %s raises an error, so the rest of its work is not tested: %.200s.",
		t.Words().Request, strings.TrimSuffix(t.Redactor().Text(crash), "."))
	for _, change := range slices.Backward(changes) {
		if !slices.Contains(invented, change.Table) {
			continue
		}
		request, host, _ := strings.Cut(change.Table, " at ")
		q.Text += " Before that, the test answered " + change.Table + " with {}."
		q.Fixes = []result.Fix{answerFor(request, host, crash)}
		break
	}
	mayBeOurs = len(q.Fixes) > 0
	q.Fixes = append(q.Fixes, result.Fix{If: "the job does all its work in spite of it", Field: result.FieldUntested, Value: jobError, List: true})
	return q, mayBeOurs
}

// answerFor gives the answer to a call the member that an error names. A POST whose id the job needs has created
// something. That can be read too, since a call without a line would now get 404.
func answerFor(request, host, crash string) result.Fix {
	fix := result.Fix{If: "the job needs more of that answer", Field: "calls", Recommended: true}
	member, named := "id", missedMember.FindStringSubmatch(crash)
	if named != nil {
		member = named[1]
	}
	var offer httpwire.Offer
	offer.Answer(request, fmt.Sprintf(`'{"%s": "{{unique}}"}'`, member))
	if path, isPost := strings.CutPrefix(request, "POST "); isPost && !strings.Contains(path, "{") {
		offer.Answer("GET "+strings.TrimSuffix(path, "/")+"/{id}", fmt.Sprintf(`'{"%s": "{{id}}"}'`, member))
		if named != nil && member == "id" {
			fix.If = "that call creates something, whose id the job needs"
			offer.Once(request)
		}
	}
	fix.Value = "{" + offer.At(host) + "}"
	return fix
}
