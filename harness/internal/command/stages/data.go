package stages

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// settleLogins is called after the check. One that was cut off has not shown which databases the service uses.
func (t *Test) settleLogins(ctx context.Context) {
	if ctx.Err() == nil {
		userdata.LoginsOf(t.o.Target).Settle()
	}
}
