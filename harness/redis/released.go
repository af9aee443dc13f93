// Package redis only forwards, to harness/internal/store/server/redis, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/store/server/redis].
package redis

import (
	"context"

	goredis "github.com/redis/go-redis/v9"

	internal "github.com/idemstorm/idemstorm/harness/internal/store/server/redis"
)

// Databases returns the numbers of the databases that hold keys, in rising order.
func Databases(ctx context.Context, server *goredis.Client) (numbers []int, err error) {
	return internal.Databases(ctx, server)
}

// ErrNotInstalled says that there is no redis-server on this machine.
var ErrNotInstalled = internal.ErrNotInstalled

// Server is a redis-server process.
type Server = internal.Server

// New finds the program, or installs it, and finds a free port. The server's output goes to the file log.
func New(ctx context.Context, log string) (*Server, error) {
	return internal.New(ctx, log)
}

// Writers picks these from the answer to COMMAND.
func Writers(commands map[string]*goredis.CommandInfo) map[string]bool {
	return internal.Writers(commands)
}
