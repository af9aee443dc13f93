// Package targetfile finds and loads the target file of a command, and warns of its risks.
package targetfile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// Selection selects the server under test.
type Selection struct {
	MayRecord bool     // the command takes a file with record
	File      string   // "" is the bundled order server
	Bundled   bool     // the user has asked for the bundled order server
	Owned     []string // other hosts that the user owns
	Rate      float64
	Total     int64
	Target    target.Target

	restarts int  // see SaveStores
	Warned   bool // of the risk that nothing can refuse a connection
	Named    bool // the processes of the project that are not run

	ShowsSetup bool // the command names those processes in the block of its set-up
}

// TakeArgument takes a target file out of the arguments: `run shop.yaml` means `run --target shop.yaml`. It returns the other arguments.
func (t *Selection) TakeArgument(args []string) (rest []string, err error) {
	for _, arg := range args {
		switch is, err := isTargetFile(arg); {
		case err != nil:
			return nil, err
		case !is:
			rest = append(rest, arg)
		case t.File != "":
			return nil, fmt.Errorf("%s and %s are both target files; name one", t.File, arg)
		default:
			t.File = arg
		}
	}
	return rest, nil
}

// isTargetFile tells a target file from a scenario by its fields.
func isTargetFile(path string) (bool, error) {
	has, err := fieldsOf(path)
	return !has("workload") && has("start", "url", "request", "endpoints", "evidence"), err
}

// fieldsOf reads a YAML file. has reports whether it has one of some fields at its top level. A path that names no
// YAML file has no fields.
func fieldsOf(path string) (has func(names ...string) bool, err error) {
	var fields map[string]any
	has = func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { _, found := fields[name]; return found })
	}
	if ext := strings.ToLower(filepath.Ext(path)); ext != ".yaml" && ext != ".yml" {
		return has, nil
	}
	data, err := specfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return has, nil // the search for a scenario reports it
	} else if err != nil {
		return has, err
	}
	return has, specfile.Peek(path, data, &fields)
}

// OrderServer returns the bundled order server. Its name has no directory, since commands start in the directory of their target file.
func OrderServer() (target.Target, error) {
	return target.Embedded("orders", orderserver.TargetFile)
}

// Load reads the target file, and rejects hosts without --i-own-this-target, and unprotected files without --unguarded.
func (t *Selection) Load() (err error) {
	if t.File == "" {
		t.Target, err = OrderServer()
	} else {
		t.Target, err = target.Load(t.File)
	}
	if err != nil {
		return err
	}
	if t.Target.Listen && !t.MayRecord {
		return fmt.Errorf("%s: listen: only idemstorm test, run and bench claim play clicks; this command needs a file with a request, which test --curl writes", t.File)
	}
	if t.Target.Records() && !t.MayRecord {
		return fmt.Errorf("%s: record: only idemstorm test, run and bench claim record; this command needs a file with a request", t.File)
	}
	for _, warning := range t.Target.Warnings() {
		console.Warn(warning)
	}
	isInBlock := t.ShowsSetup && t.Target.WantsSeal()
	if !t.Named && !isInBlock {
		t.Named = true
		for _, process := range t.Target.Project().NotRun {
			console.Warn("not checked: " + process)
		}
	}
	unguarded, kept := unnamed.WhyUnguarded(t.Target), notRedirected(t.Target)
	if unguarded != "" && !t.Warned {
		t.Warned = true
		console.Warn(Risk(unguarded))
	}
	for _, v := range kept {
		console.Warn(v.Warning())
	}
	console.LoadedTarget.Store(new(t.Target))
	if err := t.Target.CheckOwnHosts(t.Owned); err != nil {
		return err
	}
	return t.protectFiles()
}

// OpenPostgres connects to the PostgreSQL server for the runs, or starts one. A service that is already running has its own.
func (t *Selection) OpenPostgres(ctx context.Context, dsn, binDir string) (*testbed.Postgres, error) {
	if t.Target.Running() {
		return nil, nil
	}
	tell := func(line string) { fmt.Fprintln(os.Stderr, "idemstorm:", line) }
	return testbed.OpenPostgres(ctx, testbed.PostgresOptions{DSN: dsn, BinDir: binDir, Tell: tell})
}

// Risk says what a test can harm where nothing can refuse a connection.
func Risk(why string) string {
	return "nothing can refuse a connection here, because " + why + ". If your service or its migration takes the address " +
		"of a store from its code or a config file, or lets .env override the environment, the test changes your own data"
}

// notRedirected returns the variables with the URLs of the user's own stores that the test leaves as they are.
func notRedirected(t target.Target) (kept []target.AddressVariable) {
	others := t.OtherStores()
	if len(others) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(others), unnamed.Redirector(t, drivers.All).Covers)
}
