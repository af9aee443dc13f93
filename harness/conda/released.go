// Package conda only forwards, to harness/internal/base/conda, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/conda].
package conda

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/base/conda"
)

// ErrNoInstaller says that no program here can install packages of conda-forge.
var ErrNoInstaller = internal.ErrNoInstaller

// CacheDir is the folder that keeps what Idemstorm has installed or prepared for later runs. Other users must be able to read what root has installed,
// because PostgreSQL refuses to run as root.
func CacheDir() (string, error) {
	return internal.CacheDir()
}

// Install returns the folder with the programs of a package, such as postgresql=17. It installs the package into the cache if it is not there yet.
func Install(ctx context.Context, cache, name string) (bin string, err error) {
	return internal.Install(ctx, cache, name)
}
