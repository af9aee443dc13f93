package testrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/draft"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Export writes the clicks and a target file without the development data, and tests them as CI will.
func Export(ctx context.Context, stdout io.Writer, f Options) error {
	if err := f.checkExport(); err != nil {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--export: %w", err))
	}
	tidy, err := resultdir.Default(&f.Out, time.Now(), "", f.Target)
	if err != nil {
		return err
	}
	defer tidy()
	if err := Run(ctx, stdout, f); err != nil {
		return err
	}
	if err := draft.SetMark(f.Export, false); err != nil {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--export: %w", err))
	}
	f.File, f.Export = f.Export, ""
	f.Curl.Listen, f.Curl.Drafted = false, false
	if err := f.loadLocal(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	return Run(ctx, stdout, f)
}

func (f Options) checkExport() error {
	from, _ := filepath.Abs(f.File) // without a working directory, nothing was loaded
	to, _ := filepath.Abs(f.Export)
	switch ending := filepath.Ext(to); {
	case !f.Target.Listen:
		return fmt.Errorf("%s has no clicks, and runs in CI as it is", f.File)
	case ending != ".yaml" && ending != ".yml", filepath.Dir(from) != filepath.Dir(to):
		return fmt.Errorf("name a target file beside %s, such as %s", f.File, filepath.Join(filepath.Dir(f.File), "ci.yaml"))
	}
	text, err := specfile.Read(to)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	existing, wrong := target.Parse(to, text)
	if err != nil || wrong != nil || !existing.Listen || slices.Contains(existing.Data, "dev") {
		return fmt.Errorf("%s exists, and is no target file for clicks without the development data; name a new one", f.Export)
	}
	return nil
}
