package run

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// tooRedacted is in the damage of a run whose saved files do not lead to its verdict.
const tooRedacted = "the verdict depends on a value that was redacted, so it cannot be reached again from these files"

// Judge judges a run directory from its files alone, and returns the run with its verdict. It writes nothing. Damaged files are judged as far as
// they can be read: such a verdict is partial, says so, and is never held.
func Judge(dir string) (verdict.Run, error) { return JudgeDeclared(dir, asSaved) }

func asSaved(*effect.Declared) {}

// JudgeDeclared is Judge with other declarations.
func JudgeDeclared(dir string, declare func(*effect.Declared)) (verdict.Run, error) {
	run, err := verdict.Load(dir)
	if err == nil && run.Share != nil {
		return run, fmt.Errorf("%s: %w", dir, ErrShare)
	}
	if err == nil && wasNotRun(run) {
		return run, nil
	}
	sentence := ""
	switch {
	case errors.Is(err, verdict.ErrChanged):
		sentence = "run.json: " + verdict.ErrChanged.Error()
	case errors.Is(err, verdict.ErrDamaged):
		sentence = "run.json: it could not be read, so seed, environment and latencies are not known"
	case err != nil:
		return run, err
	}
	if sentence != "" && !slices.Contains(run.Damage, sentence) {
		run.Damage = append(run.Damage, sentence)
	}
	return judgeDeclared(dir, run, declare)
}

// judge replaces everything in run that follows from the files of dir.
func judge(dir string, run verdict.Run) (verdict.Run, error) { return judgeDeclared(dir, run, asSaved) }

func judgeDeclared(dir string, run verdict.Run, declare func(*effect.Declared)) (verdict.Run, error) {
	defer saveMemory(dir)()

	// The evidence is read in the background, because it takes long.
	var set evidence.Set
	var replays *evidence.Replays
	readEvidence := sync.OnceValue(func() (err error) {
		set, replays, err = evidence.LoadPacked(filepath.Join(dir, FileEvidence))
		return err
	})
	go readEvidence()

	damage := findDamage(dir, run.Digests)
	damage.found = append(damage.found, run.Damage...)
	scenario, err := damage.scenario(dir, run)
	if err != nil {
		return run, err
	}
	promised, err := readContract(dir, scenario.Subject)
	if err != nil {
		return run, err
	}
	guesses := invariant.SavedGuesses(run.Verdict.Assumed)
	guesses.DeclareAnswers(&promised.Meanings)
	run.Scenario = scenario.Name
	planDigest := ""
	in := invariant.Input{
		Scenario: scenario.Name, Contract: promised,
		Operations: withDigest(withReadError(history.ScanOperations(filepath.Join(dir, FilePlan)), &damage.unread), &planDigest),
		Events:     withReadError(history.Scan(filepath.Join(dir, FileHistory)), &damage.unread),
		Rows: func() (evidence.Set, *evidence.Replays, string) {
			if missing := damage.evidence(readEvidence(), run); missing != "" {
				return evidence.Set{}, nil, missing
			}
			return set, replays, ""
		},
		Processes: run.Processes, Crashes: run.Crashes,
		Claimed: scenario.Invariants, Limits: invariant.Limits{Recovery: cmp.Or(promised.RecoveryAfterFault(), scenario.Settle.Within), Loss: scenario.Loss()},
	}
	var unreadChanges error
	addEffects(&in, dir, run, func(d *effect.Declared) { declare(d); guesses.DeclarePlaces(d) }, &unreadChanges)
	for _, phase := range scenario.Workload.Phases {
		if phase.Refused > 0 {
			in.Refusing = append(in.Refusing, phase.Name)
		}
	}
	if slices.ContainsFunc(scenario.Faults, fault.ErasesInPhase) {
		invariant.RaceErasure(&in)
	}
	gates := gatesOf(scenario)
	invariant.ExpectOverload(&in, gates.Ramps)
	invariant.JudgeRun(in, &run)
	invariant.JudgeLimits(gates, in, &run)
	leaveGatesOpen(&run)
	run.Verdict.Doubts = slices.Concat(run.Verdict.Doubts, run.Doubts, faultsWithoutEffect(&run))

	// A plan file that is complete may still be another plan than the one that was run.
	unknown := run.PlanDigest == "" && len(run.Damage) > 0 || slices.Contains(run.Redacted, FilePlan)
	if planDigest != run.PlanDigest && !damage.ofPlan && !unknown {
		damage.add("the plan file does not belong to this run: its digest differs from that in run.json", true)
	}
	v := &run.Verdict
	v.Assumed = append(v.Assumed, guesses...)
	if damage.absent != "" {
		v.Doubts = append(v.Doubts, damage.absent)
	}
	if damage.changed == "" && errors.Is(damage.unread, history.ErrCorrupt) {
		damage.changed = damage.unread.Error() // the checks have reported it
	}
	v.Partial = v.Partial || len(damage.found) > 0
	v.Doubts = append(slices.Clone(damage.found), v.Doubts...)
	if len(damage.found) > 0 {
		v.DistrustGates(damage.found[0])
	}
	if unreadChanges != nil { // work would seem lost
		damage.changed = cmp.Or(damage.changed, "the captured changes could not be read: "+unreadChanges.Error())
	}
	if damage.changed != "" {
		v.Distrust(damage.changed)
	} else if run.TooRedacted {
		v.Distrust(tooRedacted)
	}
	if run.Weigh(); v.Exit() == verdict.ExitHeld && slices.Contains(v.NotChecked, effect.LeftToTotals) {
		v.Doubts = append(v.Doubts, "beside the accepted findings, some changes are not those of the controls. Mend those findings, and run again")
	}
	run.Files, err = listFiles(dir)
	return run, err
}

// readContract reads what the target of a run promises. Old runs of the bundled server did not save it.
func readContract(dir string, s target.Settings) (c contract.Contract, err error) {
	data, err := os.ReadFile(filepath.Join(dir, FileContract))
	if errors.Is(err, fs.ErrNotExist) {
		s = s.WithDefaults()
		c = contract.ADR0138(s.StaleAfter, s.Deadline)
		strategy, _ := contract.FindStrategy(s.Strategy)
		c.Claims = strategy.Claims
		for i := range c.Routes {
			c.Routes[i].TTL = cmp.Or(s.TTL[c.Routes[i].ID], c.Routes[i].TTL)
		}
		return c, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &c)
	}
	if err != nil {
		return c, fmt.Errorf("read what the target promises: %w", err)
	}
	delete(c.Unstated, "recovers") // in runs of earlier versions: a key must settle whatever else is promised
	return c, nil
}

// withReadError sets unread to the error that ended the reading; a corrupt file counts more than one that is cut off.
func withReadError[T any](items iter.Seq2[T, error], unread *error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for item, err := range items {
			if err != nil && !errors.Is(*unread, history.ErrCorrupt) {
				*unread = err
			}
			if !yield(item, err) {
				return
			}
		}
	}
}

// withDigest passes the operations of a plan on, and sets digest when all of them were read.
func withDigest(operations iter.Seq2[history.Operation, error], digest *string) iter.Seq2[history.Operation, error] {
	return func(yield func(history.Operation, error) bool) {
		sum := workload.NewPlanHash()
		for o, err := range operations {
			if err == nil {
				sum.Add(&o)
			}
			if !yield(o, err) {
				return
			}
		}
		*digest = sum.Digest()
	}
}
