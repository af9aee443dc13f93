// Package exitcode attaches the exit code of the program to an error.
package exitcode

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// ErrShown sets an exit code without printing an error, since the command has printed the verdict already.
var ErrShown = errors.New("the verdict has been shown")

// exitError is an error with its exit code.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string { return e.err.Error() }

func (e *exitError) Unwrap() error { return e.err }

// With adds an exit code to an error. It keeps nil, and a code that the error has already.
func With(code int, err error) error {
	var coded *exitError
	if err == nil || errors.As(err, &coded) {
		return err
	}
	return &exitError{code: code, err: err}
}

// Replace gives an error this exit code, even if it has another one already.
func Replace(code int, err error) error { return &exitError{code: code, err: err} }

// Of returns the exit code for the error of a command.
func Of(err error) int {
	var exit *exitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &exit):
		return exit.code
	}
	return verdict.ExitUsage // cobra's own errors are about flags and arguments
}

// IsShown reports whether the user has seen the error already.
func IsShown(err error) bool { return errors.Is(err, ErrShown) }
