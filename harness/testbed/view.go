package testbed

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// protectFiles gives a sealed service a copy-on-write view of the user's files. Without namespaces, the
// service runs in a copy of its project. Where that is not enough, or the user declines it, it notes the state of the
// real files.
func (b *Testbed) protectFiles(ctx context.Context) (err error) {
	t := b.Target
	if b.guard == nil {
		return nil
	}
	allowed := unnamed.AllowedFiles(t.WorkDir(), t.Allow)
	if why := unnamed.WhyNoView(t); why != "" {
		if unnamed.CannotBeCovered(t) {
			return b.guard.Misfit("Your files cannot be protected, because " + why + ". Test a copy in a folder on a local disk. " + view.Decline)
		}
		if field := unnamed.FoundCommand(t); field != "" {
			return b.guard.Misfit(fmt.Sprintf("%s was only found in your project, and nothing can fully contain it here, "+
				"because %s. If it may run, remove its found: true", field, why))
		}
		if unnamed.RunsInCopy(t) {
			if err := b.runInCopy(ctx, allowed); err != nil {
				return err
			}
		}
		if unnamed.WhyFilesChange(t) != "" {
			b.listRealFiles(ctx)
		}
		return b.protectDatabases(ctx)
	}
	var through []string
	for _, path := range allowed {
		switch info, err := os.Stat(path); {
		case err != nil && !slices.Contains(t.Allow, path): // an absolute one may be a socket that comes later
			return b.guard.Misfit(fmt.Sprintf("allow: %s does not exist, so it cannot be let through; create it", path))
		case err == nil && info.Mode().IsRegular() && driverOfFile(path, info.Size()).InFiles: // its journal would be lost
			warn(ctx, fmt.Sprintf("allow: the service gets a copy of the database %s; to let it through, write its folder", path))
		default:
			through = append(through, path)
		}
	}
	b.base = view.BaseOf(ctx, b.workDir.path+"\x00"+t.File())
	b.view, err = view.New(view.Options{
		Dir: b.workDir.path, Base: b.base, Durable: b.options.Direct,
		Through: slices.Concat(through, view.PackageCaches(b.workDir.path), netwatch.SystemSocketFolders()),
	})
	if err != nil {
		return fmt.Errorf("prepare a view of your files: %w", err)
	}
	b.network.View, b.guard.View = b.view, b.view
	b.guard.Also(b.trespassInView)
	return b.captureViewedDatabases(ctx)
}

// keepBuild lets later testbeds begin with the files of the first start.
func (b *Testbed) keepBuild(ctx context.Context) error {
	if b.view == nil || !b.base.FirstStart() {
		return nil
	}
	return b.view.Keep(b.withoutPidFiles(b.databaseCopiers(ctx)))
}

// trespassInView names what the view cannot serve; "" for nothing.
func (b *Testbed) trespassInView() string {
	if why := cmp.Or(b.uncapturedDatabase(), b.databaseInOwnView()); why != "" {
		return why
	}
	return b.view.CausedError()
}

// lastOutput is the end of the logs of all processes.
func (b *Testbed) lastOutput() string {
	const lastLines = 40 // a stack trace may follow an error
	var all []string
	for _, p := range slices.Concat(b.Replicas, b.Companions) {
		lines, _ := process.LastLines(p.Log(), lastLines) // a process that has not started has none
		all = append(all, lines...)
	}
	return strings.Join(all, "\n")
}

func isWritable(path string) bool { return unix.Access(path, unix.W_OK) == nil }
