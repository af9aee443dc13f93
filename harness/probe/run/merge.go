package run

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// ErrShare means that a run directory holds only a share of a run.
var ErrShare = errors.New("it is a share of a run: idemstorm merge judges all shares together")

// CheckShared refuses services that several machines cannot load at the same time.
func CheckShared(t target.Target) error {
	field := ""
	switch {
	case !t.Running():
		return fmt.Errorf("%s: start: other machines cannot reach a server that this run starts; start it yourself, and write url instead", t.File())
	case len(t.Reset.Command) > 0 || t.Reset.SQL+t.Reset.Request.Path != "":
		field = "reset"
	case len(t.Seed.Command) > 0:
		field = "seed"
	case t.Database.Listen != "":
		return fmt.Errorf("%s: database.listen: cannot be used with several machines; let the service reach its database directly, and remove it from the file", t.File())
	default:
		return nil
	}
	return fmt.Errorf("%s: %s: each shard would run it; use --queue, or do this yourself before you start them and remove it from the file", t.File(), field)
}

// fileBefore holds what a share has read before its first request.
const fileBefore = "before.json"

// saveShare ends the run of a share. It is not judged alone, because the service has executed the requests of other shares, too.
func (r *run) saveShare() (verdict.Run, error) {
	r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("share %d of %d: %v", r.Share.Number, r.Share.Of, ErrShare))
	r.facts.Verdict = verdict.Verdict{Scenario: r.Scenario.Name, Doubts: r.facts.Doubts}
	return r.facts, errors.Join(saveEffects(r.Dir, r.observer.Facts()), evidence.Save(filepath.Join(r.Dir, fileBefore), r.live), verdict.Save(r.Dir, r.facts))
}

// shareKeySeed makes the keys of all shares from the seed alone, so that they have one plan.
func shareKeySeed(seed uint64) (salt target.KeyBytes) {
	sum := sha256.Sum256(fmt.Append(nil, "shares of seed ", seed))
	copy(salt[:], sum[:])
	return salt
}

// loadShares reads the runs of all shares, in their order. Each must be there once.
func loadShares(dirs []string) ([]verdict.Run, []string, error) {
	var first verdict.Run
	shares, sorted := []verdict.Run{}, []string{}
	for _, dir := range dirs {
		run, err := verdict.Load(dir)
		switch {
		case err != nil:
			return nil, nil, err
		case run.Share == nil:
			return nil, nil, fmt.Errorf("%s: it is no share of a run: run with --shard makes shares", dir)
		case first.Share == nil:
			first = run
			shares, sorted = make([]verdict.Run, run.Share.Of), make([]string, run.Share.Of)
		}
		switch n := run.Share.Number; {
		case run.Seed != first.Seed || run.Share.Of != len(shares):
			return nil, nil, fmt.Errorf("%s: it is share %d of %d with seed %d, but %s has %d shares and seed %d", dir, n, run.Share.Of, run.Seed, dirs[0], len(shares), first.Seed)
		case sorted[n-1] != "":
			return nil, nil, fmt.Errorf("%s: it is share %d, like %s", dir, n, sorted[n-1])
		default:
			shares[n-1], sorted[n-1] = run, dir
		}
	}
	if missing := slices.Index(sorted, ""); missing >= 0 {
		return nil, nil, fmt.Errorf("share %d of %d is missing; name the directories of all shares", missing+1, len(sorted))
	}
	return shares, sorted, nil
}

// Merge makes one run of its shares. It reads the evidence once, now that all have been sent, and judges them together. o needs only the target, the directory
// and how to show progress.
func Merge(ctx context.Context, o Options, dirs []string) (out verdict.Run, err error) {
	shares, dirs, err := loadShares(dirs)
	if err != nil {
		return out, err
	}
	if o.Scenario, err = scenarios.Load(filepath.Join(dirs[0], FileScenario)); err != nil {
		return out, err
	}
	o.Seed, o.Salt = shares[0].Seed, shareKeySeed(shares[0].Seed)
	if o, err = o.prepare(); err != nil {
		return out, err
	}
	return o.inPrivate(func(o Options) (verdict.Run, error) { return o.merge(ctx, shares, dirs) })
}

func (o Options) merge(ctx context.Context, shares []verdict.Run, dirs []string) (out verdict.Run, err error) {
	if err := o.saveInputs(); err != nil {
		return out, err
	}
	accounts := o.Target.ListedAccounts()
	bed, err := testbed.Prepare(ctx, testbed.Options{Target: o.Target, Dir: o.Dir, Accounts: &accounts})
	if err != nil {
		return out, err
	}
	ops := operation.New(bed)
	r := o.newRun(ops, ops.Client(operation.WarmUp))
	err = errors.Join(r.join(shares, dirs), r.takeAnswersOf(dirs[0]))
	for _, stage := range r.finalStages() {
		if err == nil {
			err = stage(ctx)
		}
	}
	if err = errors.Join(err, bed.Close(ctx)); err != nil {
		return out, err
	}
	return r.facts, nil
}

// join merges the files of the shares.
func (r *run) join(shares []verdict.Run, dirs []string) error {
	started := slices.MinFunc(shares, func(a, b verdict.Run) int { return a.Started.Compare(b.Started) }).Started
	facts := &r.facts
	facts.Network, facts.Terms = shares[0].Network, shares[0].Terms
	facts.Started, facts.Facts, facts.Processes = started, shares[0].Facts, shares[0].Processes
	facts.Facts = append(facts.Facts, verdict.Fact{Name: "load generators", Value: fmt.Sprintf("%d shares", len(shares))})

	writer, err := history.Create(filepath.Join(r.Dir, FileHistory))
	if err != nil {
		return err
	}
	all, latency := workload.Share{Ops: [][]history.Operation{nil}}, &stats.Set{}
	for i, dir := range dirs {
		later := shares[i].Started.Sub(started)
		facts.Took = max(facts.Took, later+shares[i].Took)
		facts.Redacted, facts.Damage = append(facts.Redacted, shares[i].Redacted...), append(facts.Damage, shares[i].Damage...)
		facts.TooRedacted = facts.TooRedacted || shares[i].TooRedacted
		for _, doubt := range shares[i].Doubts[:len(shares[i].Doubts)-1] { // the last one says that it is a share
			facts.Doubts = append(facts.Doubts, fmt.Sprintf("share %d: %s", i+1, doubt))
		}
		for o, err := range history.ScanOperations(filepath.Join(dir, FilePlan)) {
			if err != nil {
				return errors.Join(err, writer.Close())
			}
			o.Keys, o.Body = slices.Clone(o.Keys), slices.Clone(o.Body)
			all.Ops[0] = append(all.Ops[0], o)
		}
		measured, err := stats.ReadLog(filepath.Join(dir, FileLatency))
		if err == nil {
			latency.Merge(measured)
			err = writer.Copy(history.Scan(filepath.Join(dir, FileHistory)), int64(later))
		}
		if err != nil {
			return errors.Join(fmt.Errorf("%s: %w", dir, err), writer.Close())
		}
		if err := r.joinBefore(filepath.Join(dir, fileBefore), i == 0); err != nil {
			return errors.Join(err, writer.Close())
		}
	}
	if err := writer.Close(); err != nil {
		return err
	}
	if controls, err := loadEffects(dirs[0]); !errors.Is(err, fs.ErrNotExist) { // shares of version 1 have none
		if err := errors.Join(err, saveEffects(r.Dir, controls)); err != nil {
			return err
		}
	}
	slices.SortFunc(all.Ops[0], func(a, b history.Operation) int { return int(a.ID - b.ID) })
	r.plan, facts.Latency = all, latency.Summaries()
	sum := workload.NewPlanHash()
	for o := range all.Operations() {
		sum.Add(&o)
	}
	facts.PlanDigest, facts.Damage = sum.Digest(), slices.Compact(facts.Damage)
	otherPlan := func(share verdict.Run) bool { return share.PlanDigest != shares[0].PlanDigest }
	if slices.Contains(facts.Redacted, FilePlan) && !slices.ContainsFunc(shares, otherPlan) {
		facts.PlanDigest = shares[0].PlanDigest // of the real requests
	}
	// Only the shares knew what their setup requests saved, so stored answers cannot be redacted in the same way.
	if slices.Contains(facts.Redacted, FileHistory) && len(r.Target.Setup) > 0 && r.Target.Evidence.Records != "" {
		facts.Damage, facts.TooRedacted = append(facts.Damage, tooRedacted), true
	}
	if len(r.Target.Setup) == 0 && facts.PlanDigest != shares[0].PlanDigest {
		return fmt.Errorf("%w: the shares together are not the plan of the first one", ErrOtherPlan)
	}
	return errors.Join(history.WriteOperations(filepath.Join(r.Dir, FilePlan), all.Operations()), stats.WriteLog(filepath.Join(r.Dir, FileLatency), latency))
}

// joinBefore adds what a share has read before its first request. Another share may have begun by then. So the accounts count only if all have read the same.
func (r *run) joinBefore(path string, first bool) error {
	before, err := evidence.Load(path)
	if err != nil {
		return err
	}
	if first {
		r.live = before
		return nil
	}
	if !reflect.DeepEqual(before.Opening, r.live.Opening) {
		r.live.Opening = nil
	}
	for i := range min(len(r.live.Always), len(before.Always)) {
		r.live.Always[i].Count = min(r.live.Always[i].Count, before.Always[i].Count)
	}
	return nil
}
