package testrun

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/draft"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
)

// Options are the flags of `test`.
type Options struct {
	targetfile.Selection
	Out, BinDir string
	Verbose     bool
	Curl        draft.Options
	Budget      time.Duration
	All         bool
	Thorough    bool
	Strict      bool
	Parallel    int
	Only, Skip  []string
	Data        []string
	Routes      []string
	Shard       string
	Export      string
}

// Prepare writes --data into the target file and loads it. It asks for the user's agreement where a test is a risk.
func (f *Options) Prepare(ctx context.Context, stdout io.Writer) error {
	if err := draft.SaveData(stdout, f.File, f.Data); err != nil {
		return err
	}
	if err := f.loadLocal(); err != nil {
		return err
	}
	if f.Curl.Listen && !f.Target.Listen {
		return fmt.Errorf("--listen: %s has other requests; make a second file with --listen --save clicks.yaml -- COMMAND", f.File)
	}
	if !f.Target.MayDownload() && !f.Target.WantsSeal() {
		console.Warn("sealed is false, so nothing stops the downloads of the service")
	}
	return draft.AgreeToFile(ctx, stdout, f.File, f.Target)
}

// loadLocal loads the target file with --downloads, and refuses one for another machine.
func (f *Options) loadLocal() error {
	f.MayRecord, f.ShowsSetup = true, true
	err := f.Load()
	if hosts := f.Target.LoadHosts(); len(hosts) > 0 {
		return fmt.Errorf("%s: test sends load only to this machine; for %s use idemstorm run", f.File, hosts[0])
	}
	if err != nil || !f.Curl.Given("downloads") {
		return err
	}
	if !f.Curl.Downloads && !f.Target.WantsSeal() && f.Target.Sealed == nil {
		return fmt.Errorf("--downloads=false: only the sealed network stops downloads; write sealed: true into %s", f.File)
	}
	f.Target.Start.Downloads = new(f.Curl.Downloads)
	return nil
}
