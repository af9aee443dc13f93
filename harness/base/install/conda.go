package install

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/conda"
)

// condaSource installs the builds of conda-forge into the cache.
var condaSource = source{
	programs: []string{"micromamba", "mamba", "conda"},
	has:      func(s Server) bool { return s.Conda != "" },
	folders:  condaFolders,
	get:      getFromConda,
}

// condaFolders finds what conda.Install has completed.
func condaFolders(s Server) []string {
	cache, err := s.cache()
	home := conda.Home(cache, s.Conda)
	if _, partial := os.Stat(filepath.Join(home, "whole")); err != nil || partial != nil {
		return nil
	}
	return []string{filepath.Join(home, "bin")}
}

func getFromConda(ctx context.Context, user User, servers []Server) error {
	cache, err := servers[0].cache()
	if err != nil {
		return err
	}
	user.tell("%s. Installing from conda-forge into %s.", notInstalled(servers), cache)
	for _, s := range servers {
		_, failed := conda.Install(ctx, cache, s.Conda)
		err = errors.Join(err, failed)
	}
	return err
}
