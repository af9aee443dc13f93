package idemtest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Test does what `idemstorm test` does with a target file: it checks the file, explores, varies the request, tries the
// crash points and runs the scenarios. It starts the service as a process of its own, because it must kill it.
// If the service uses a store that the file lacks, Test writes it into the file, logs that, and begins again.
//
// The test fails with the first finding that the file does not accept, or with the reason if a stage could not finish.
// only names the stages to run, such as "explore"; default all.
func Test(t testing.TB, file string, only ...string) {
	t.Helper()
	described, err := loadTarget(file)
	if err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	if hosts := described.LoadHosts(); len(hosts) > 0 {
		t.Fatalf("idemtest: %s: %s is another machine, and a Go test sends load only to this one", file, hosts[0])
	}
	seed, err := Endpoint{}.seed()
	if err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	var shown strings.Builder
	dir := filepath.Join(t.ArtifactDir(), fmt.Sprintf("idemtest-%d", countCall(t.Name())))
	test, err := stages.New(stages.Options{
		Target: described, File: file, Out: dir, Seed: seed, Only: only,
		Tell:  func(line string) { t.Logf("idemtest: %s", line) },
		Ended: func(sofar reports.Combined) error { return sofar.WriteLastStage(&shown, terminal.Terminal{}) },
	})
	if err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	ctx, cancel := untilDeadline(t)
	defer cancel()
	result, err := test.Run(ctx)
	if err == nil {
		err = result.WriteSummary(&shown, terminal.Terminal{}, reportNote(filepath.Join(dir, model.HTMLFile)))
	}
	switch {
	case err != nil:
		t.Fatalf("idemtest: %v", described.Redactor().Error(err))
	case result.Exit() != verdict.ExitHeld:
		t.Errorf("idemtest:\n%s", &shown)
	default:
		t.Logf("idemtest:\n%s", &shown)
	}
}

// loadTarget refuses a service that could change the user's files, unless the user has agreed to that.
func loadTarget(file string) (target.Target, error) {
	t, err := target.Load(file)
	if err != nil || unnamed.HasAgreed(file) {
		return t, err
	}
	if why := unnamed.WhyFilesAtRisk(t); why != "" {
		return t, fmt.Errorf("the service can change your files, because %s. To agree, run once: idemstorm target check %s --unguarded", why, file)
	}
	return t, nil
}
