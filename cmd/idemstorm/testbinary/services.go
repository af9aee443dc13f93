package testbinary

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// BuildService writes the program of the Go package in dir to an absolute path. Unlike go build, go run keeps linked programs in the build cache.
func BuildService(dir, path string) error {
	build := exec.Command("go", "run", "-exec", "cp", ".", path)
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", dir, err, out)
	}
	return nil
}

// LinkNodeModules makes node_modules in dir a link to the packages that its lock file names. npm installs them once, into the user's cache folder.
func LinkNodeModules(t testing.TB, dir string) {
	t.Helper()
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatalf("install the packages of %s: %v", dir, err)
		}
	}
	manifest, err := os.ReadFile(filepath.Join(dir, "package.json"))
	check(err)
	versions, err := os.ReadFile(filepath.Join(dir, "package-lock.json"))
	check(err)
	cache, err := os.UserCacheDir()
	check(err)
	cache = filepath.Join(cache, "idemstorm", fmt.Sprintf("npm-%.6x", sha256.Sum256(append(manifest, versions...))))
	lock, err := lockFolder(cache)
	check(err)
	defer lock.Close()

	modules := filepath.Join(cache, "node_modules")
	complete := filepath.Join(modules, "installed")
	if _, err := os.Stat(complete); err != nil {
		check(os.WriteFile(filepath.Join(cache, "package.json"), manifest, 0o644), os.WriteFile(filepath.Join(cache, "package-lock.json"), versions, 0o644))
		for range 2 { // the network may fail once
			install := exec.CommandContext(t.Context(), "npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
			install.Dir, install.Stdout, install.Stderr = cache, t.Output(), t.Output()
			if err = install.Run(); err == nil {
				break
			}
		}
		check(err)
		check(os.WriteFile(complete, nil, 0o644))
	}
	link := filepath.Join(dir, "node_modules")
	check(os.RemoveAll(link), os.Symlink(modules, link))
}
