package selftest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/trials"
)

// ExploreOptions are the flags of `zoo explore`.
type ExploreOptions struct {
	Runs, Parallel  int
	CheckReduction  bool
	JSON, Quiet     bool
	Program, BinDir string
}

// Explore explores several variants in parallel and prints each result.
func Explore(ctx context.Context, w io.Writer, f ExploreOptions, names []string) error {
	server, err := targetfile.OrderServer()
	if err != nil {
		return err
	}
	searches, err := searchPerVariant(names, server)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if f.Runs < 1 || f.Parallel < 1 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--runs %d, --parallel %d: both must be at least 1", f.Runs, f.Parallel))
	}
	for i := range searches {
		searches[i].Setup.Program, searches[i].Setup.BinDir = f.Program, f.BinDir
	}
	if f.CheckReduction {
		searches = slices.DeleteFunc(searches, func(s trials.Search) bool { return !s.Reducible() })
	}
	bar := console.NewProgress(f.Quiet || f.JSON)
	bar.Phase("zoo", int64(len(searches)))
	w = console.ProgressWriter(bar, w)

	wrong := 0
	show := func(right bool, line string, result any) error {
		bar.Add(1)
		if !right {
			wrong++
		}
		if f.JSON {
			return json.NewEncoder(w).Encode(result)
		}
		if f.Quiet && right {
			return nil
		}
		_, err := fmt.Fprintln(w, line)
		return err
	}
	if f.CheckReduction {
		err = trials.SearchEach(ctx, searches, f.Parallel, trials.Search.CompareReduction, func(r trials.ReductionResult) error {
			return show(r.Passed(), reductionLine(r), r)
		})
	} else {
		run := func(s trials.Search, ctx context.Context) (trials.SearchResult, error) { return s.Run(ctx, f.Runs) }
		err = trials.SearchEach(ctx, searches, f.Parallel, run, func(r trials.SearchResult) error {
			return show(r.Passed(), searchLine(r), r)
		})
	}
	bar.Done()
	if err != nil {
		return exitcode.With(verdict.ExitUnreachable, err)
	}
	if wrong > 0 {
		return exitcode.With(verdict.ExitViolated, exitcode.ErrShown)
	}
	return nil
}

// searchPerVariant returns the searches of the variants whose bug exploration can find: of all variants, or of those with the given names.
func searchPerVariant(names []string, server target.Target) (out []trials.Search, err error) {
	chosen, err := chooseVariants(names)
	if err != nil {
		return nil, err
	}
	for _, v := range chosen {
		search := variantOf(v, server).Search
		switch {
		case search != nil:
			out = append(out, *search)
		case len(names) > 0:
			return nil, fmt.Errorf("%s cannot be explored: no order of statements and no failure reveals its bug; run its scenario with `idemstorm zoo run %[1]s`", v.Name)
		}
	}
	return out, nil
}

func searchLine(r trials.SearchResult) string {
	mark := "✓ caught "
	switch {
	case r.Caught < r.Runs:
		mark = "✗ ESCAPED"
	case r.Same < r.Runs:
		mark = "✗ DIFFERS"
	}
	text := fmt.Sprintf("%s %-28s %-20s %s %d, %s", mark, r.Variant, r.Invariant, r.Unit(), r.First, formatTime(r.Median))
	if r.Runs > 1 {
		text += fmt.Sprintf("; %d of %d caught, %d the same, longest %s", r.Caught, r.Runs, r.Same, formatTime(r.Longest))
	}
	if r.How != "" {
		text += "\n          " + r.How
	}
	return text + listLeftOut(r.Open)
}

func reductionLine(r trials.ReductionResult) string {
	mark := "✓ equal  "
	switch {
	case len(r.Lost)+len(r.Added) > 0:
		mark = "✗ DIFFERS"
	case !r.Complete:
		mark = "? open   "
	}
	text := fmt.Sprintf("%s %-28s %-20s %6d schedules, %5d reduced: %d outcomes in %s", mark, r.Variant, r.How, r.All, r.Few, r.Outcomes,
		r.Took.Round(time.Millisecond))
	for _, lost := range r.Lost {
		text += "\n          only in the complete search: " + lost
	}
	for _, added := range r.Added {
		text += "\n          only in the reduced search: " + added
	}
	return text + listLeftOut(r.Open)
}

// listLeftOut lists what a search has left out, each in one line.
func listLeftOut(open []string) (text string) {
	for _, why := range open {
		line, _, _ := strings.Cut(why, "\n")
		text += "\n          not explored: " + line
	}
	return text
}
