package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/specfile"

	"github.com/idemstorm/idemstorm/harness/target"
)

// exportAndTest writes the clicks and a target file without the development data, and tests them as CI will.
func exportAndTest(cmd *cobra.Command, f testFlags) error {
	if err := f.checkExport(); err != nil {
		return exitWith(exitUsage, fmt.Errorf("--export: %w", err))
	}
	tidy, err := defaultResultsDir(&f.out, time.Now(), "", f.target)
	if err != nil {
		return err
	}
	defer tidy()
	if err := runTest(cmd, f); err != nil {
		return err
	}
	if err := markDraft(f.export, false); err != nil {
		return exitWith(exitUsage, fmt.Errorf("--export: %w", err))
	}
	f.file, f.export = f.export, ""
	f.curl.listen, f.curl.drafted = false, false
	if err := f.loadLocal(); err != nil {
		return exitWith(exitUsage, err)
	}
	return runTest(cmd, f)
}

func (f testFlags) checkExport() error {
	from, _ := filepath.Abs(f.file) // without a working directory, nothing was loaded
	to, _ := filepath.Abs(f.export)
	switch ending := filepath.Ext(to); {
	case !f.target.Listen:
		return fmt.Errorf("%s has no clicks, and runs in CI as it is", f.file)
	case ending != ".yaml" && ending != ".yml", filepath.Dir(from) != filepath.Dir(to):
		return fmt.Errorf("name a target file beside %s, such as %s", f.file, filepath.Join(filepath.Dir(f.file), "ci.yaml"))
	}
	text, err := specfile.Read(to)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	existing, wrong := target.Parse(to, text)
	if err != nil || wrong != nil || !existing.Listen || slices.Contains(existing.Data, "dev") {
		return fmt.Errorf("%s exists, and is no target file for clicks without the development data; name a new one", f.export)
	}
	return nil
}
