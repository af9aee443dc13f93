package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/conda"
	"github.com/idemstorm/idemstorm/harness/base/install"
)

// ErrNoBinaries is what FindBinDir returns, wrapped, when there are none.
var ErrNoBinaries = errors.New("no PostgreSQL server on this machine")

// installFolders are the folders that packages install the binaries in, as glob patterns:
// Debian, RPM, Homebrew on ARM and on Intel, and a build from source.
var installFolders = []string{
	"/usr/lib/postgresql/*/bin",
	"/usr/pgsql-*/bin",
	"/opt/homebrew/opt/postgresql@*/bin",
	"/usr/local/opt/postgresql@*/bin",
	"/usr/local/pgsql/bin",
}

// FindBinDir returns the folder that holds postgres and initdb. If a folder is given,
// it must hold both. Otherwise FindBinDir searches PATH, the folder that pg_config
// names, the packages' usual folders, newest version first, and what Idemstorm has
// installed. The error wraps ErrNoBinaries.
func FindBinDir(given string) (string, error) {
	if given != "" {
		if !complete(given) {
			return "", fmt.Errorf("%w: %s does not hold both postgres and initdb", ErrNoBinaries, given)
		}
		return filepath.Abs(given)
	}
	dir, err := search(installFolders)
	if err != nil {
		if program := install.PostgreSQL.Fetched(); program != "" {
			return filepath.Dir(program), nil
		}
	}
	return dir, err
}

// findBinDir returns the folder of the server programs. It installs them if there are none on this machine.
func (o Options) findBinDir(ctx context.Context) (string, error) {
	found, err := FindBinDir(o.BinDir)
	if err == nil || o.BinDir != "" {
		return found, err
	}
	server := install.PostgreSQL
	server.Cache, server.Locate = o.CacheDir, func() string { return "" } // FindBinDir has looked
	program, err := server.Program(ctx)
	if err != nil {
		return "", install.As(ErrNoBinaries, err)
	}
	return filepath.Dir(program), nil
}

func (o Options) cacheDir() (string, error) {
	if o.CacheDir != "" {
		return o.CacheDir, os.MkdirAll(o.CacheDir, 0o755)
	}
	return conda.CacheDir()
}

func search(patterns []string) (string, error) {
	// PATH may hold links to the programs, which find their libraries relative to the real folder.
	if path, err := exec.LookPath("postgres"); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil && complete(filepath.Dir(path)) {
			return filepath.Dir(path), nil
		}
	}
	if output, err := exec.Command("pg_config", "--bindir").Output(); err == nil {
		if dir := strings.TrimSpace(string(output)); dir != "" && complete(dir) {
			return dir, nil
		}
	}
	for _, pattern := range patterns {
		found, _ := filepath.Glob(pattern)
		slices.SortFunc(found, func(a, b string) int { return slices.Compare(versionIn(b), versionIn(a)) })
		if at := slices.IndexFunc(found, complete); at >= 0 {
			return found[at], nil
		}
	}
	return "", ErrNoBinaries
}

// complete reports whether dir holds both programs that a cluster needs.
func complete(dir string) bool {
	for _, program := range []string{"postgres", "initdb"} {
		info, err := os.Stat(filepath.Join(dir, program))
		if err != nil || info.IsDir() || info.Mode()&0o111 == 0 {
			return false
		}
	}
	return true
}

// versionIn reads "15" or "9.6" out of the folder above bin.
func versionIn(dir string) []int {
	name := filepath.Base(filepath.Dir(dir))
	name = name[strings.LastIndexAny(name, "-@")+1:]
	var version []int
	for part := range strings.SplitSeq(name, ".") {
		number, _ := strconv.Atoi(part)
		version = append(version, number)
	}
	return version
}
