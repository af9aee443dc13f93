package testbed

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// listRealFiles notes the state of the repository, so that Close can name what a service without a view has changed.
func (b *Testbed) listRealFiles(ctx context.Context) {
	t := b.Target
	top := view.Repository(view.Resolved(b.workDir.path))
	folder := capture.Folder{
		Path: top, Name: func(name string) string { return b.fileName(InCopy(b, filepath.Join(top, name))) },
		Without: []string{view.Results(ctx), view.Resolved(b.options.Dir), view.Resolved(t.File()), ClicksDir(view.Resolved(t.File()))},
		Skips:   isOwnFolder,
	}
	before := folder.List()
	b.nameChangedFiles = func(ctx context.Context) {
		if before.Partial {
			warnAtOnce(ctx, fmt.Sprintf("of the files in %s, only the %d nearest were checked for changes", top, capture.MostFiles))
		}
		const mostInALine = 20
		for names := range slices.Chunk(unnamed.NoteChanged(t, folder.List().Differences(before)), mostInALine) {
			warnAtOnce(ctx, "files that have changed during the test: "+strings.Join(names, ", "))
		}
	}
}
