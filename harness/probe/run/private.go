package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// inPrivate lets record work in a temporary folder, and then writes the files to o.Dir without their secrets. Only the
// finished run shows all secrets: the last answer may reveal that a word in the first line of a log is one.
//
// The verdict is always that of the real values. record returns the facts of the run, which inPrivate judges.
func (o Options) inPrivate(record func(Options) (verdict.Run, error)) (out verdict.Run, err error) {
	if bundled := o.Target.PathArgument() == ""; bundled { // it has no secret that outlives the run
		return o.inPlace(record)
	}
	folder, err := tempdir.New("idemstorm-run-")
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	private := o
	private.Dir = folder.Path
	facts, err := record(private)

	p := publisher{from: private.Dir, to: o.Dir, secrets: o.redactor()}
	unsaved := p.publish()
	if err == nil && unsaved != nil && o.Share == nil { // a full disk hides no finding
		if actual, err := private.judge(facts); err == nil {
			out = redactRun(p.secrets, actual)
		}
	}
	if err = errors.Join(err, unsaved); err != nil {
		moved := strings.NewReplacer(p.from, p.to)
		return out, p.secrets.Error(redact.Reword(err, moved.Replace))
	}
	saved := redactRun(p.secrets, facts)
	saved.Redacted = slices.Compact(slices.Sorted(slices.Values(append(p.changed, facts.Redacted...))))
	if facts.Digests != nil {
		if saved.Digests, err = digestFiles(o.Dir); err != nil {
			return out, err
		}
	}
	if out, err = o.judge(saved); err != nil {
		return out, err
	}
	factsChanged := slices.ContainsFunc(p.changed, func(name string) bool { return !strings.HasSuffix(name, ".log") })
	if hasRealValues := len(facts.Redacted) == 0; factsChanged && hasRealValues {
		if out, err = o.keepVerdict(out, facts, p); err != nil {
			return out, err
		}
	}
	return out, verdict.Save(o.Dir, out)
}

func (o Options) inPlace(record func(Options) (verdict.Run, error)) (verdict.Run, error) {
	facts, err := record(o)
	if err != nil {
		return facts, err
	}
	return o.judge(facts)
}

// Unredacted is Run for a caller that judges the files itself. It must keep o.Dir private, and redact what it shows.
func Unredacted(ctx context.Context, postgres *testbed.Postgres, o Options) (verdict.Run, error) {
	o, err := o.prepare()
	if err != nil {
		return verdict.Run{}, err
	}
	o.lender = &Lender{Pool: pool.One(postgres)}
	return o.inPlace(func(o Options) (verdict.Run, error) { return o.record(ctx) })
}

// judge judges the files in o.Dir, unless the run has its verdict: a share, or a scenario that could not be run.
func (o Options) judge(facts verdict.Run) (verdict.Run, error) {
	if facts.Verdict.Scenario != "" {
		return facts, nil
	}
	o.Progress.Phase("check", 0)
	defer o.Progress.Done()
	return judge(o.Dir, facts)
}

// keepVerdict returns the redacted run if the real values give the same result. Otherwise it returns theirs.
func (o Options) keepVerdict(redacted, facts verdict.Run, p publisher) (verdict.Run, error) {
	facts.Redacted = []string{FilePlan} // leaves out the check of its digest, which no share would pass
	actual, err := judge(p.from, facts)
	compared := redacted
	if err == nil && o.Share != nil { // without evidence, so this compares what the answers mean
		compared, err = judge(p.to, facts)
	}
	if err != nil || sameResult(actual, compared) {
		return redacted, err
	}
	if o.Share == nil {
		actual = redactRun(p.secrets, actual)
		actual.Redacted, actual.Digests, actual.Files = redacted.Redacted, redacted.Digests, redacted.Files
		actual.Failures = redacted.Failures // a text that was cut short may hold the beginning of a secret
		redacted = actual
	}
	redacted.Damage, redacted.TooRedacted = append(redacted.Damage, tooRedacted), true
	return redacted, nil
}

func sameResult(a, b verdict.Run) bool {
	same := func(f, g verdict.Finding) bool { return f.Invariant == g.Invariant && f.Status == g.Status }
	return a.Verdict.Exit() == b.Verdict.Exit() && maps.Equal(a.Counts.Answers, b.Counts.Answers) &&
		slices.EqualFunc(a.Verdict.Findings, b.Verdict.Findings, same)
}

// redactRun keeps the names by which the run and its files are found again.
func redactRun(secrets *redact.Redactor, run verdict.Run) verdict.Run {
	out := redact.Value(secrets, run)
	out.Scenario, out.Reproduce, out.Target = run.Scenario, run.Reproduce, run.Target
	return out
}

// redactor returns one for this run alone. The shares of a run and their merger agree on their pseudonyms.
func (o Options) redactor() *redact.Redactor {
	if o.Salt == shareKeySeed(o.Seed) {
		return o.Target.Redactor().ForkWithKey(fmt.Sprint(o.Seed, o.Target.Digest()))
	}
	return o.Target.Redactor().Fork()
}
