package harness

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/store/dialled"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/project"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// Survey finds the stores and the processes of a service in its folder, for a new target file. It runs nothing of the
// project.
func Survey(ctx context.Context, dir string, stated target.Stated) target.Survey {
	unprotected := func(command []string) string { return unnamed.WhyUnprotected(dir, stated.Allow, command) }
	d := dialled.NewDirectory(project.Read(dir, project.Environ(stated.Command)), drivers.All)
	d.Reach = unnamed.Reach(stated)
	return d.Survey(ctx, stated, unprotected)
}
