package draft

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"

	"al.essio.dev/pkg/shellescape"
	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/interrupt"
	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// documentHeap is the size at which garbage is collected early. By default the heap grows to twice what a parser keeps.
const documentHeap = 200 << 20

// InitOptions are the flags of `target init`.
type InitOptions struct {
	Document, Operation, HAR, Key, Out string
	Ask                                bool
}

// Init drafts a target file from a recorded flow, an OpenAPI document or the answers of the user.
func Init(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer, f InitOptions) error {
	var draft target.Draft
	var err error
	write := func(w io.Writer) error { return draft.Write(w) }
	var read func()
	switch {
	case f.HAR != "" && f.Document+f.Operation != "", f.HAR == "" && f.Key != "":
		return exitcode.With(verdict.ExitUsage, errors.New("write either --har, perhaps with --key, or --openapi, perhaps with --operation"))
	case f.HAR != "":
		read = func() { write, err = readHAR(f.HAR, f.Key, stderr) }
	case f.Document != "":
		read = func() { draft, err = readOpenAPI(f.Document, f.Operation) }
	case f.Operation != "":
		return exitcode.With(verdict.ExitUsage, errors.New("--operation: needs a document; name it with --openapi"))
	case !f.Ask && !term.IsTerminal(int(os.Stdin.Fd())):
		return exitcode.With(verdict.ExitUsage, errors.New("standard input is not a terminal; name a document with --openapi, "+
			"or add --ask to read answers from standard input"))
	default:
		read = func() { draft, err = askUser(stdin, stderr) }
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), documentHeap)))
	if !interrupt.EndsBeforeSignal(ctx, read) {
		return exitcode.With(verdict.ExitInconclusive, errors.New("interrupted: no file was written"))
	}
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if f.Out == "" {
		return write(stdout)
	}
	if _, err := os.Stat(f.Out); err == nil {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--out %s: file exists; choose another name, or remove the file", f.Out))
	}
	if err := atomicfile.Write(f.Out, write); err != nil {
		return err
	}
	_, err = fmt.Fprintf(stdout, "Created %s. Complete it, then run: idemstorm target check %s\n", f.Out, shellescape.Quote(f.Out))
	return err
}
