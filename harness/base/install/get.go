package install

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/conda"
	"github.com/idemstorm/idemstorm/harness/base/process"
)

// source is one way to get servers.
type source struct {
	programs []string // it needs one of them
	has      func(Server) bool
	folders  func(Server) []string // where it puts the programs
	get      func(context.Context, User, []Server) error
}

// sources are tried in this order: those that change only the cache come first.
var sources = []source{condaSource, aptSource, brewSource}

// User follows an installation. Both functions may be nil.
type User struct {
	Tell    func(line string)
	Confirm func(ctx context.Context, question string) bool // before anything outside the cache changes

	Password func(ctx context.Context, question string) string // of the user's own server; "" if none was typed
}

func (u User) tell(format string, args ...any) {
	if u.Tell != nil {
		u.Tell(fmt.Sprintf(format, args...))
	}
}

// Get installs all servers that are missing. Its error names those that are left, with one command that installs them.
func Get(ctx context.Context, user User, servers ...Server) error {
	isMissing := func(s Server) bool { return s.Find() == "" }
	missing, failures := only(servers, isMissing), ""
	for _, from := range sources {
		wanted := only(missing, from.has)
		if len(wanted) == 0 || !onPath(from.programs...) {
			continue
		}
		if err := from.get(ctx, user, wanted); ctx.Err() != nil {
			return fmt.Errorf("install %s: %w", titles(wanted), ctx.Err())
		} else if err != nil {
			failures += " (" + err.Error() + ")"
		}
		missing = only(missing, isMissing)
	}
	if len(missing) == 0 {
		return nil
	}
	return errors.New(notInstalled(missing) + failures + "; " + advice(missing))
}

// Program returns the path of the server program. It gets a missing one if that needs no question.
func (s Server) Program(ctx context.Context) (string, error) {
	if path := s.Find(); path != "" {
		return path, nil
	}
	err := Get(ctx, User{}, s)
	return s.Find(), err
}

// As returns an error that reads like err, and also matches kind.
func As(kind, err error) error { return kindError{err, kind} }

type kindError struct {
	error
	kind error
}

func (e kindError) Unwrap() []error { return []error{e.error, e.kind} }

// advice is one step that installs all the servers.
func advice(servers []Server) string {
	switch {
	case onPath(aptGet) && !slices.ContainsFunc(servers, func(s Server) bool { return s.Debian == nil }):
		command := "apt-get install"
		for _, s := range servers {
			command += " " + strings.Join(s.Debian, " ")
		}
		if os.Geteuid() != 0 {
			command = "sudo " + command
		}
		return "run: " + command
	case onPath(brew) && len(only(servers, brewSource.has)) == len(servers):
		return "run: " + strings.Join(brewCommand(servers), " ")
	}
	byHand := "put " + list(servers, func(s Server) string { return strings.Join(s.Programs, " or ") }) + " on the PATH"
	if servers[0].isVersion {
		byHand = "put the programs of " + titles(servers) + " on the PATH"
	}
	if onPath(condaSource.programs...) || len(only(servers, condaSource.has)) < len(servers) {
		return byHand
	}
	return "install micromamba, with which Idemstorm gets what is missing, or " + byHand
}

func only(servers []Server, keep func(Server) bool) []Server {
	return slices.DeleteFunc(slices.Clone(servers), func(s Server) bool { return !keep(s) })
}

func list(servers []Server, name func(Server) string) (text string) {
	for i, s := range servers {
		switch i {
		case 0:
		case len(servers) - 1:
			text += " and "
		default:
			text += ", "
		}
		text += name(s)
	}
	return text
}

func titles(servers []Server) string { return list(servers, func(s Server) string { return s.Title }) }

func notInstalled(servers []Server) string {
	if len(servers) == 1 {
		return titles(servers) + " is not installed"
	}
	return titles(servers) + " are not installed"
}

func (s Server) cache() (string, error) {
	if s.Cache != "" {
		return s.Cache, os.MkdirAll(s.Cache, 0o755)
	}
	return conda.CacheDir()
}

// limit bounds a slow download.
const limit = 15 * time.Minute

// run runs a command of a package manager, and shows a long wait for it.
func run(ctx context.Context, command ...string) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var output process.Output
	name := strings.Join(command[:2], " ")
	defer process.Wait{For: name, LastLine: output.LastLine}.Begin(ctx)()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &output, &output, 3*time.Second
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // it ends its own children
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, output.LastLine())
	}
	return nil
}
