package testbed

import (
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/sandbox/compiled"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// runInCopy lets the processes of a service without a seal run in a temporary copy of its project. Landlock refuses
// their other writes, except to the paths that pass through and to the folders of the test.
func (b *Testbed) runInCopy(ctx context.Context, through []string) error {
	dir := b.workDir.path
	shared := view.BaseOf(ctx, fmt.Sprintf("a copy of %q with %q", dir, through))
	copied, release, err := shared.Copy(view.CopyOptions{Dir: dir, Through: through, Without: []string{view.Results(ctx), b.options.Dir}})
	if err != nil {
		return err
	}
	command := b.addresses.Launcher.(launch.Command)
	command.Copy, command.Writable = copied, func() []string { return b.foldersOfTest(ctx) }
	b.addresses.Launcher, b.guard.Copy, b.releaseCopy = command, copied, release
	return nil
}

// foldersOfTest are those that the test has made for the processes so far: for logs, {{data_dir}} and preloads.
func (b *Testbed) foldersOfTest(ctx context.Context) []string {
	folders := []string{b.options.Dir, b.addresses.DataDir}
	for _, made := range []*tempdir.Folder{b.files, b.awsFiles} {
		if made != nil {
			folders = append(folders, made.Path)
		}
	}
	if b.preloads != nil {
		folders = append(folders, b.preloads.Dir())
	}
	if b.stacks != nil {
		folders = append(folders, b.stacks.Dir())
	}
	if cache := compiled.In(ctx); cache != nil {
		folders = append(folders, cache.Dir())
	}
	return folders
}

// InCopy returns the path by which the processes know a path of the project.
func InCopy(b *Testbed, path string) string {
	if b.guard == nil {
		return path
	}
	return b.guard.Copy.Locate(path)
}
