package preflight

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestACrashedJobGetsItsErrorAndTheMissingAnswer(t *testing.T) {
	const call = "POST /clusters at cloud.example"
	for log, member := range map[string]string{
		"Traceback (most recent call last):\n  File \"app.py\", line 65, in launch\n    start()\nKeyError: 'ref'\n": "ref",
		"TypeError: Cannot read properties of undefined (reading 'url')\n    at launch (/app/worker.js:7:31)\n":     "url",
	} {
		crash := process.Crash(log)
		q, mayBeOurs := aboutCrashedJob(target.Target{}, crash, []effect.Change{{Table: call}, {Table: "logs"}}, []string{call})
		want := `calls: {"cloud.example": {answers: [{request: "POST /clusters", body: '{"` + member + `": "{{unique}}"}'}, ` +
			`{request: "GET /clusters/{id}", body: '{"` + member + `": "{{id}}"}'}]}}`
		if !mayBeOurs || !strings.Contains(q.Text, "Error: ") || q.Fixes[0].Line() != want {
			t.Errorf("got %s", q)
		}
		q, mayBeOurs = aboutCrashedJob(target.Target{}, crash, []effect.Change{{Table: call}}, nil)
		if mayBeOurs || len(q.Fixes) != 1 || q.Fixes[0].Recommended {
			t.Errorf("with a declared answer: %s", q)
		}
	}
	if line := answerFor("POST /clusters", "cloud.example", "KeyError: 'id'").Line(); !strings.HasSuffix(line, `once: ["POST /clusters"]}}`) {
		t.Errorf("a call that creates something is not counted: %s", line)
	}
	if got := process.Crash("warning: error: the cache is cold\ndone\n"); got != "" {
		t.Errorf("a line without a trace is a crash: %s", got)
	}
}
