package draft

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// survey finds the stores and the processes of a service in its folder, for a new target file. It runs nothing of the
// project.
func survey(ctx context.Context, dir string, stated target.Stated) target.Survey {
	unprotected := func(command []string) string { return unnamed.WhyUnprotected(dir, stated.Allow, command) }
	d := dialled.NewDirectory(project.Read(dir, project.Environ(stated.Command)), drivers.All)
	d.Reach = unnamed.Reach(stated)
	return d.Survey(ctx, stated, unprotected)
}
