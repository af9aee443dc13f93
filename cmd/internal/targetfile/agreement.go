package targetfile

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/prompt"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// Unguarded is the flag --unguarded of this command. A yes at the terminal sets it too.
var Unguarded bool

// Agrees reports whether the user agrees to run the service of a target file without protection. It takes an earlier
// agreement, --unguarded or the user's key, and remembers a yes.
func Agrees(ctx context.Context, w io.Writer, file string) bool {
	if unnamed.HasAgreed(file) {
		return true
	}
	if Unguarded = Unguarded || prompt.HasUser() && prompt.New(w, file).Agrees(ctx); Unguarded {
		unnamed.Agree(file)
	}
	return Unguarded
}

// protectFiles stops each command before it starts a service that could change the user's files.
func (t *Selection) protectFiles() error {
	why := unnamed.WhyFilesAtRisk(t.Target)
	if why == "" {
		return nil
	}
	if console.Warn("the service can change your files, because " + why); !Agrees(context.Background(), os.Stderr, t.File) {
		return errors.New("nothing was run. Check which files and stores the service changes, or back them up; then add --unguarded")
	}
	return nil
}
