package reports

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/gobench"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/junit"
	"github.com/idemstorm/idemstorm/reports/markdown"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
)

// Names of the files that SaveBench writes beside bench.File.
const (
	BenchHTMLFile = "bench.html"
	BenchTextFile = "bench.txt"
)

// SaveBench writes a benchmark's results and every format of them into a folder that exists; the results come first.
func SaveBench(dir string, r bench.Result) error {
	if err := bench.Save(dir, r); err != nil {
		return err
	}
	if err := atomicfile.Write(filepath.Join(dir, BenchTextFile), func(w io.Writer) error { return gobench.WriteGoBench(w, r) }); err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, BenchHTMLFile), func(w io.Writer) error { return html.WriteBenchHTML(w, r) })
}

// SaveConformance writes the page, the badge and the result as JSON.
func SaveConformance(dir string, c verdict.Conformance) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("save the result: %w", err)
	}
	return errors.Join(
		atomicfile.WriteJSON(filepath.Join(dir, model.ConformanceFile), c, "  "),
		atomicfile.Write(filepath.Join(dir, model.IndexFile), func(w io.Writer) error { return html.WriteConformance(w, c) }),
		atomicfile.Write(filepath.Join(dir, model.BadgeFile), func(w io.Writer) error { return html.WriteBadge(w, c) }),
	)
}

// SaveCrashHTML writes the page into a folder that exists.
func SaveCrashHTML(dir string, r schedule.CrashResult) error {
	return atomicfile.Write(filepath.Join(dir, model.HTMLFile), func(w io.Writer) error { return html.WriteCrashHTML(w, r) })
}

// SaveExplorationHTML writes the page into a folder that exists.
func SaveExplorationHTML(dir string, r schedule.Result) error {
	return atomicfile.Write(filepath.Join(dir, model.HTMLFile), func(w io.Writer) error { return html.WriteExplorationHTML(w, r) })
}

// SaveOverview writes index.html into dir.
func SaveOverview(dir string, found []html.RunEntry) error {
	return atomicfile.Write(filepath.Join(dir, model.IndexFile), func(w io.Writer) error { return html.WriteOverview(w, found) })
}

// Save writes every report of one run into its directory, which it creates if necessary: run.json, report.html, junit.xml and
// summary.md. run.json comes first, since the others can be made from it again. If one report fails, the others are still
// written, and the errors are joined.
func Save(dir string, run verdict.Run) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("save run: %w", err)
	}
	if err := verdict.Save(dir, run); err != nil {
		return err
	}
	return SaveAll(dir, run)
}

// SaveAll writes all reports except run.json.
func SaveAll(dir string, run verdict.Run) error {
	return errors.Join(
		atomicfile.Write(filepath.Join(dir, model.HTMLFile), func(w io.Writer) error { return html.WriteHTML(w, run) }),
		SaveJUnit(filepath.Join(dir, model.JUnitFile), run),
		atomicfile.Write(filepath.Join(dir, model.MarkdownFile), func(w io.Writer) error { return markdown.WriteMarkdown(w, run) }),
	)
}

// SaveIndex writes the reports over several runs, each of which has been saved in a directory of its own: index.html, junit.xml,
// results.sarif and summary.md.
func SaveIndex(dir string, entries []html.Entry) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("save index: %w", err)
	}
	runs := make([]verdict.Run, len(entries))
	for i, e := range entries {
		runs[i] = e.Run
	}
	return errors.Join(
		atomicfile.Write(filepath.Join(dir, model.IndexFile), func(w io.Writer) error { return html.WriteIndex(w, entries) }),
		SaveJUnit(filepath.Join(dir, model.JUnitFile), runs...),
		save(dir, SARIFFile, runs, sarif.WriteRuns),
		atomicfile.Write(filepath.Join(dir, model.MarkdownFile), func(w io.Writer) error { return markdown.WriteMarkdown(w, runs...) }),
	)
}

// SaveJUnit writes the results of runs where a CI server looks for them.
func SaveJUnit(path string, runs ...verdict.Run) error {
	return atomicfile.Write(path, func(w io.Writer) error { return junit.WriteJUnit(w, runs...) })
}

// ScheduleFile is the file in the directory of --out that --replay reads.
const ScheduleFile = "schedule.json"

// SaveExploration writes the files of --out. It writes the result first, since the other files can be created from it.
func SaveExploration(dir string, result schedule.Result) error {
	if err := SaveSearch(dir, result); err != nil {
		return err
	}
	return SaveExplorationHTML(dir, result)
}

// SaveSearch writes the result of an exploration and its schedule, without a page.
func SaveSearch(dir string, result schedule.Result) error {
	result.Schedule = result.Schedule.SavedIn(dir)
	if err := SaveResult(dir, result); err != nil {
		return err
	}
	path := filepath.Join(dir, ScheduleFile)
	var err error
	if result.Schedule != nil {
		err = result.Schedule.Save(path)
	} else if err = os.Remove(path); errors.Is(err, os.ErrNotExist) { // the schedule of an earlier exploration does not belong to this result
		err = nil
	}
	return err
}

// SaveResult writes the result of an exploration, or of a stage of a test, as JSON.
func SaveResult(dir string, result any) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the directory for the result: %w", err)
	}
	return atomicfile.WriteJSON(filepath.Join(dir, html.ExplorationFile), result, "  ")
}

// SavePairsHTML writes the page into a folder that exists.
func SavePairsHTML(dir string, pairs schedule.Pairs) error {
	return atomicfile.Write(filepath.Join(dir, model.HTMLFile), func(w io.Writer) error { return html.WritePairsHTML(w, pairs) })
}
