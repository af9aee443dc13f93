package quick

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/target"
)

var rowsAtOnce = flag.Int("rows", 8, "how many rows of the table of verdicts run at a time")

// mistakes has a broken handler for each stage, with the check that names its mistake, and the correct handler that
// must pass the same stage.
var mistakes = []struct{ stage, check, broken, correct string }{
	{"stalled-worker", "at-most-once", paysAfterTakeover, takesOver},
	{"compete", "serializable", overwritesInvoice, resumes},
	{"crash-points", "acked-durable", trustsClaim, resumes},
	{"variations", "at-most-once", comparesBytes, resumes},
	{"explore", "at-most-once", overwritesClaim, resumes},
	{"explore", "at-most-once", paysEachRetry, resumes},
}

// The modes in which the test makes a new operation. No target file states one, so the check must choose it.
const (
	newKey = "new-key"
	rewind = "rewind"
)

// linesForAll leave out the shop's own records, so that only the effect can show a mistake.
func linesForAll(version int) string {
	return fmt.Sprintf("version: %d\nstores: {ROWS: memory-rows}\nnot_compared: [keys, invoices]\n", version)
}

// linesFor has the lines of the target file for each effect and each mode.
var linesFor = map[string]string{
	byRow:     "once: [payments]\n",
	byCall:    bank,
	byJob:     "once: [payments]\neffects_within: 1s\n",
	byLateRow: "once: [payments]\neffects_within: 1s\n",
	newKey: "setup: [{request: {path: /invoices, body: '{}'}, save: {invoice: id}}]\n" +
		"request: {path: '/invoices/{{invoice}}/refund', body: {cents: 500, currency: eur}}\n",
	rewind: "request: {path: /invoices/7/refund, body: {cents: 500, currency: eur}}\n",
}

// row is one service of the table.
type row struct {
	handler, effect, mode string
	stages                []string // that it must pass, or the one that it must fail
	check                 string   // that it must fail; "" if it is correct
	version               int      // of its target file
}

func (r row) name() string {
	name := r.handler + "/" + r.effect + "/" + r.mode
	if r.version != target.Version {
		name += fmt.Sprint("/version-", r.version)
	}
	return name
}

// olderRows have target files as earlier releases wrote them. Version 4 is the first one with a short test.
var olderRows = []row{
	{resumes, byRow, rewind, []string{"compete", "crash-points", "variations", "explore"}, "", 4},
	{overwritesInvoice, byRow, rewind, []string{"compete"}, "serializable", 4},
	{trustsClaim, byRow, newKey, []string{"crash-points"}, "acked-durable", 4},
}

// rowsInMemory guard the key inside one process, so only duplicates at two processes show their mistake.
var rowsInMemory = []row{
	{locksInMemory, byRow, newKey, []string{"explore"}, "at-most-once", target.Version},
	{opensInMemory, byRow, newKey, []string{"explore"}, "at-most-once", target.Version},
}

// table lists the rows of some effects. A correct service has one row for all its stages.
func table(effects ...string) (rows []row) {
	for _, effect := range effects {
		for _, m := range mistakes {
			for _, mode := range []string{rewind, newKey} {
				correct := row{m.correct, effect, mode, []string{m.stage}, "", target.Version}
				if i := slices.IndexFunc(rows, func(r row) bool { return r.name() == correct.name() }); i >= 0 {
					rows[i].stages = append(rows[i].stages, m.stage)
				} else {
					rows = append(rows, correct)
				}
				rows = append(rows, row{m.broken, effect, mode, []string{m.stage}, m.check, target.Version})
			}
		}
	}
	return rows
}

// right is the verdict that the row should get.
func (r row) right() string {
	if r.check == "" {
		return "passed"
	}
	if r.check == "acked-durable" && r.effect == byCall { // only the user knows whether a call may be lost
		return "asks about POST /transfers at BANK_URL in " + r.stages[0]
	}
	return "failed " + r.check + " in " + r.stages[0]
}

// verdictOf describes a result. Of a failure or a question it names only the first stage of the plan.
func (r row) verdictOf(res combined.Result) string {
	judged := res.Judge()
	missing := slices.Clone(r.stages)
	for _, stage := range judged.Stages {
		if slices.ContainsFunc(stage.Findings, func(f combined.Finding) bool { return f.Invariant == r.check }) {
			return "failed " + r.check + " in " + stage.Name
		}
		if len(stage.Findings) > 0 {
			return "failed " + stage.Findings[0].Invariant + " in " + stage.Name
		}
		if stage.Status == result.Held {
			missing = slices.DeleteFunc(missing, func(name string) bool { return name == stage.Name })
		}
	}
	switch {
	case judged.Exit == verdict.ExitInconclusive && len(judged.Questions) == 1 && judged.Questions[0].Place != "":
		return "asks about " + judged.Questions[0].Place + " in " + judged.Questions[0].Stages[0]
	case judged.Exit != verdict.ExitHeld:
		return "inconclusive"
	case len(missing) > 0:
		return "passed without " + strings.Join(missing, ", ")
	}
	return "passed"
}

func (r row) run(t *testing.T) {
	env := fmt.Sprintf("HANDLER: %s, EFFECT: %s", r.handler, r.effect)
	got := test(t, load(t, linesForAll(r.version)+linesFor[r.effect]+linesFor[r.mode], env))
	if depth := got.Result().Depth; depth != combined.Short {
		t.Errorf("the depth of the test is %q, want the short one", depth)
	}
	if why := got.stage(t, "check").Rewinds; (why != "") != (r.mode == rewind) {
		t.Errorf("the test has not used the mode %s; its reason to rewind is %q", r.mode, why)
	}
	now := r.verdictOf(got.Result())
	if strings.HasPrefix(now, "failed") != (got.Exit() == verdict.ExitViolated) {
		t.Errorf("%s, with exit code %d", now, got.Exit())
	}
	var took []string
	for _, stage := range got.Stages {
		if stage.NotRun == "" {
			took = append(took, fmt.Sprintf("%s %.1fs", stage.Name, stage.Took.Seconds()))
		}
	}
	t.Logf("%s: %s (%s)", r.name(), now, strings.Join(took, ", "))
	if now != r.right() {
		t.Errorf("got %q, want %q\n%s", now, r.right(), got.summary)
	}
}

// TestVerdicts gives each row to the short test with its defaults. To run a part: -run Verdicts/HANDLER/EFFECT/MODE.
// The tag live adds the other effects.
func TestVerdicts(t *testing.T) {
	t.Parallel()
	runTable(t, slices.Concat(table(byRow), olderRows, rowsInMemory))
}

func runTable(t *testing.T, rows []row) {
	var running errgroup.Group // the rows mostly wait, so more of them run at a time than -parallel allows
	running.SetLimit(max(*rowsAtOnce, 1))
	for _, r := range rows {
		running.Go(func() error {
			t.Run(r.name(), r.run)
			return nil
		})
	}
	_ = running.Wait() // the subtests report
}
