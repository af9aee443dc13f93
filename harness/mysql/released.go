// Package mysql only forwards, to harness/internal/store/server/mysql, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/store/server/mysql].
package mysql

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/store/server/mysql"
)

// Files are the contents of a server's data folder, by their paths in it. A folder has nil.
type Files = internal.Files

// ErrNotInstalled says that there is no server program on this machine.
var ErrNotInstalled = internal.ErrNotInstalled

// Name is the name of the user and of the database.
const Name = internal.Name

// Server is a running server. Stop deletes its data.
type Server = internal.Server

// Start creates an empty database, and returns when the server answers. The server's output goes to the file log.
func Start(ctx context.Context, log string) (s *Server, err error) {
	return internal.Start(ctx, log)
}

// StartNamed is Start with another name for the database.
func StartNamed(ctx context.Context, log, database string) (s *Server, err error) {
	return internal.StartNamed(ctx, log, database)
}
