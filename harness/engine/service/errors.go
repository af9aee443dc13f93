package service

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// ErrTargetFile means that the target file does not describe the service correctly, so that the result of a run would be wrong.
var ErrTargetFile = target.ErrMisfit

// SourceError says whether the target file or the way to its database is wrong.
func SourceError(t target.Target, field string, err error) error {
	kind := testbed.ErrUnreachable
	if errors.Is(err, evidence.ErrQuery) {
		kind = ErrTargetFile
	}
	return fmt.Errorf("%w: %s: %s%w", kind, t.File(), field, err)
}

// SetupError says that the target file is wrong, unless the service could not be reached.
func SetupError(err error) error {
	if errors.Is(err, testbed.ErrUnreachable) || errors.Is(err, context.Canceled) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrTargetFile, err)
}
