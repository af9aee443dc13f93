// Package targetcheck runs idemstorm target check, which tries a target file with a few requests.
package targetcheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

// Options are the flags of `target check`.
type Options struct {
	targetfile.Selection
	BinDir       string
	Locks, Write bool
}

// Run tries a target file with a few requests. It begins again after it has added a store to the file.
func Run(ctx context.Context, w io.Writer, f Options) (err error) {
	if f.TakeDefault(); f.File == "" {
		return errors.New("there is no idemstorm.yaml here; name a target file, or create one with: idemstorm target init --out idemstorm.yaml")
	}
	if err := f.Load(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	fmt.Fprintf(w, "✓ %s: all fields are valid\n", f.File)
	postgres, err := f.OpenPostgres(ctx, "", f.BinDir)
	if err != nil {
		return exitcode.ByCause(err)
	}
	defer func() { err = errors.Join(err, postgres.Close()) }()
	folder, err := tempdir.New("idemstorm-target-")
	if err != nil {
		return fmt.Errorf("create a directory for the server's log: %w", err)
	}
	dir, failed, broken := folder.Path, false, false
	hasLateStore := func() bool { return len(f.Target.FoundStores()) > 0 }
	checking, stop := context.WithCancel(ctx)
	say := func(r preflight.CheckNote) {
		if hasLateStore() { // the check was planned without it, so the note may be untrue
			stop()
			return
		}
		failed, broken = failed || r.Kind == preflight.Fails, broken || r.Kind == preflight.Broken
		fmt.Fprintln(w, map[preflight.CheckNoteKind]string{preflight.Works: "✓", preflight.Fails: "✗", preflight.Unjudged: "–", preflight.Conflicts: "–", preflight.Broken: "!"}[r.Kind], console.Printable(r.Text))
	}
	console.Pulse.Enter("check")
	proposals, err := preflight.CheckAndPropose(checking, postgres, f.Target, dir, say)
	stop()
	if hasLateStore() && ctx.Err() == nil {
		if err := folder.Remove(); err != nil {
			return err
		}
		if !f.Write {
			fmt.Fprintf(w, "The target file lacks a store. To add it and go on: idemstorm target check %s --write\n", shellescape.Quote(f.File))
			return exitcode.With(verdict.ExitInconclusive, exitcode.ErrShown)
		}
		if err := f.SaveStores(w); err != nil {
			return exitcode.With(verdict.ExitUsage, err)
		}
		return Run(ctx, w, f)
	}
	if err == nil && f.Locks && !failed {
		var remark preflight.CheckNote
		if remark, err = preflight.MeasureLockLifetime(ctx, postgres, f.Target, dir); err == nil {
			say(remark)
		}
	}
	// After a failure, the directory remains if it has a log.
	if err != nil {
		logs, unread := os.ReadDir(dir)
		if hasLog := unread != nil || slices.ContainsFunc(logs, func(e fs.DirEntry) bool {
			info, err := e.Info()
			return err != nil || info.Size() > 0
		}); hasLog && ctx.Err() == nil {
			return errors.Join(exitcode.ByCause(fmt.Errorf("%w (logs: %s)", err, dir)), folder.Keep())
		}
		return errors.Join(exitcode.ByCause(err), folder.Remove())
	}
	if failed {
		fmt.Fprintf(w, "The target file does not fit the service yet. See the service's log in %s.\n", dir)
		return exitcode.With(verdict.ExitInconclusive, cmp.Or(folder.Keep(), exitcode.ErrShown))
	}
	if len(proposals) > 0 && !f.Write {
		fmt.Fprintf(w, "To add the proposed lines: idemstorm target check %s --write\n", shellescape.Quote(f.File))
	} else if len(proposals) > 0 {
		if err := preflight.DeclareProposals(f.File, proposals); err != nil {
			return exitcode.With(verdict.ExitUsage, errors.Join(err, folder.Remove()))
		}
		fmt.Fprintf(w, "Added the proposed lines to %s. They decide verdicts, so check that they are true.\n", f.File)
	}
	next := "idemstorm test " + shellescape.Quote(f.Target.PathArgument())
	if len(f.Target.LoadHosts()) > 0 {
		next = "idemstorm run " + shellescape.Quote(f.Target.PathArgument())
	}
	works := "The target file works."
	if broken {
		works = "The target file works, but the service breaks a rule: see the line with an exclamation mark."
	}
	fmt.Fprintln(w, works, "Next:", next)
	return folder.Remove()
}
