package rig

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// OpenTemporary is Open with the logs of the servers in a temporary directory. clean closes the rig and removes the
// directory. If the start fails, the directory remains, and the error names it.
func OpenTemporary(ctx context.Context, o Options, open Opener) (x *Rig, clean func() error, err error) {
	folder, err := tempdir.New("idemstorm-explore-")
	if err != nil {
		return nil, nil, fmt.Errorf("create a directory for the servers' logs: %w", err)
	}
	o.Dir = folder.Path
	if x, err = openInSeries(ctx, o, open); err != nil {
		if ctx.Err() != nil { // the logs explain nothing
			return nil, nil, errors.Join(ctx.Err(), folder.Remove())
		}
		secrets := o.Target.Redactor()
		err = errors.Join(fmt.Errorf("%w (logs: %s)", err, folder.Path), secrets.Logs(folder.Path), folder.Keep())
		return nil, nil, secrets.Error(err)
	}
	return x, func() error { return errors.Join(x.Close(ctx), folder.Remove()) }, nil
}
