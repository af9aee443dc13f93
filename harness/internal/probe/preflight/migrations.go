package preflight

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file tries the migrations and seeds of a project. They run only after the service has failed without them,
// because many services create their tables themselves.

// namesMissingTable matches the words of the databases, and those of Prisma.
var namesMissingTable = regexp.MustCompile(`(?i)\b(relation|table) \S+ (does not|doesn't) exist|no such table`)

func (r *refusal) lacksTable() bool {
	return r != nil && !r.afterSuccess && namesMissingTable.MatchString(fmt.Sprint(r.storeError, " ", r.logged, " ", string(r.answer.Body), r.err))
}

// mayRunFound reports whether a command that the user has not named can reach nothing of theirs.
func mayRunFound(t target.Target) bool {
	return unnamed.WhyNoView(t) == "" && len(t.Allow) == 0 && !t.HasRunningStore()
}

// runSeed offers the first command with which the project fills its tables.
func runSeed(r *refusal) []Repair {
	for _, seed := range r.seeds() {
		if seed.Command != "" && mayRunFound(r.target) {
			repair := addLine("The request needs the rows of the project's seed.", "reset", fmt.Sprintf("{command: %q, found: true}", seed.Command))
			repair.proof = doesTheSame
			return []Repair{repair}
		}
	}
	return nil
}

// migrationSearch looks for the schema of a target file that has none.
type migrationSearch struct {
	pool     *pool.Pool
	target   target.Target
	dir      string
	repaired func([]Repair) // see Listener
}

// MayLackTables reports whether a testbed may have failed for lack of tables: its service did not start, or a seed missed one.
func MayLackTables(err error) bool {
	return errors.Is(err, process.ErrNotReady) || err != nil && namesMissingTable.MatchString(err.Error())
}

// afterStart is run for a testbed that did not open. It returns that error with the hint.
func (s migrationSearch) afterStart(ctx context.Context, err error) error {
	if !MayLackTables(err) {
		return err
	}
	if _, hint := s.run(ctx); hint != "" {
		return fmt.Errorf("%w%s", err, hint)
	}
	return err
}

// afterRefusal is run when the check has ended with an error, or none. If the request has missed a table, a migration
// takes the place of all other repairs.
func (s migrationSearch) afterRefusal(ctx context.Context, c *targetCheck, err error) error {
	if c.refused == nil || !c.tableless && !c.refused.lacksTable() {
		return err
	}
	switch found, hint := s.run(ctx); {
	case found:
		c.refused = nil
	case err != nil:
		return fmt.Errorf("%w%s", err, hint)
	default:
		c.whyRefused += hint
	}
	return err
}

// run hands over the first migration with which the service starts and finds its tables. Otherwise hint is a further
// sentence about the likeliest one; "" if the project has none.
func (s migrationSearch) run(ctx context.Context) (found bool, hint string) {
	t := s.target
	if s.repaired == nil || len(t.FoundStores()) > 0 {
		return false, ""
	}
	for m := range migrationsOf(t) {
		switch {
		case !m.mayRun:
			hint = cmp.Or(hint, fmt.Sprintf(". The project has migrations: to run them, add %s to the curl line", m.flag))
		case ctx.Err() != nil:
		case s.helps(ctx, m.with):
			s.repaired([]Repair{m.repair})
			return true, ""
		default:
			hint = cmp.Or(hint, fmt.Sprintf(". The project's migrations did not help: to see why, add %s to the curl line", m.flag))
		}
	}
	return false, hint
}

// migration is one way of a project to create its tables.
type migration struct {
	flag   string // that names it
	mayRun bool
	repair Repair
	with   target.Target // as after the repair
}

// migrationsOf lists the likeliest commands and SQL sources for a target without a schema.
func migrationsOf(t target.Target) iter.Seq[migration] {
	const mostOfAKind = 2
	return func(yield func(migration) bool) {
		text, err := os.ReadFile(t.File())
		if err != nil || t.Running() || t.HasSchema() {
			return
		}
		tried := map[string]int{}
		for _, found := range t.Project().Migrations(t.Start.Command) {
			flag, name, values := "--migrate", found.Command, []string{"found: true", fmt.Sprintf("command: %q", found.Command)}
			if found.File != "" {
				flag, name = "--schema", filepath.Join(t.Start.Dir, found.File)
				values = []string{fmt.Sprintf("file: %q", name)}
			}
			m := migration{flag: fmt.Sprintf("%s %q", flag, name), mayRun: found.File != "" || mayRunFound(t), repair: addSchema(values)}
			edited, done := m.repair.edit(t.File(), string(text))
			if m.with, err = target.Parse(t.File(), []byte(edited)); m.mayRun {
				tried[flag]++
			}
			m.with.Start.Downloads = t.Start.Downloads
			if (!m.mayRun || done && err == nil && tried[flag] <= mostOfAKind) && !yield(m) {
				return
			}
		}
	}
}

// Migrations lists those that may run, each as a repair and as the target that has it.
func Migrations(t target.Target) iter.Seq2[Repair, target.Target] {
	return func(yield func(Repair, target.Target) bool) {
		for m := range migrationsOf(t) {
			if m.mayRun && !yield(m.repair, m.with) {
				return
			}
		}
	}
}

// addSchema adds the members one by one, each before the last, since the field may have others.
func addSchema(members []string) Repair {
	var edits []edit
	for _, member := range members {
		edits = append(edits, adding(verdict.Fix{Field: "schema", Value: "{" + member + "}"}))
	}
	return Repair{Why: "The service needs its tables.", Line: "schema: {" + members[len(members)-1] + "}", edit: inTurn(edits...)}
}

func (s migrationSearch) helps(ctx context.Context, t target.Target) (helps bool) {
	t, err := t.With(scenarios.Scenario{}.Subject, "")
	dir := filepath.Join(s.dir, "migrations")
	if err != nil || os.MkdirAll(dir, 0o755) != nil {
		return false
	}
	defer os.RemoveAll(dir)
	needs := ownTestbed(t, dir)
	needs.Replicas = 1
	lease, err := s.pool.Borrow(ctx, needs)
	if err != nil {
		return false
	}
	c := newCheck(operation.New(lease.Testbed), operation.WarmUp)
	c.Target, c.Contract = t, t.StatedContract()
	c.endpoint, _ = t.Endpoint(contract.ServiceRoute)
	_, _, refused := c.sendFresh(ctx, c.Bed.URLs()[0], false)
	helps = !refused.lacksTable() && c.Bed.SchemaDoubt() == "" && ctx.Err() == nil
	return lease.End(ctx, pool.Spoilt) == nil && helps
}
