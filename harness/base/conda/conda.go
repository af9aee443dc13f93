// Package conda installs servers that are missing on this machine: the builds of conda-forge, with micromamba, mamba or conda.
package conda

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// ErrNoInstaller says that no program here can install packages of conda-forge.
var ErrNoInstaller = errors.New("no micromamba, mamba or conda to install it")

// limit bounds a slow download.
const limit = 5 * time.Minute

// CacheDir is the folder that keeps what Idemstorm has installed or prepared for later runs. Other users must be able to read what root has installed,
// because PostgreSQL refuses to run as root.
func CacheDir() (string, error) {
	dir := "/var/cache/idemstorm"
	if os.Geteuid() != 0 {
		user, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("find a folder for programs: %w", err)
		}
		dir = filepath.Join(user, "idemstorm")
	}
	return dir, os.MkdirAll(dir, 0o755)
}

// Home is the folder of a package, or of several with spaces between their names.
func Home(cache, name string) string {
	return filepath.Join(cache, strings.NewReplacer("=", "-", " ", "-").Replace(name))
}

// Install returns the folder with the programs of a package, such as postgresql=17. It installs the package into the cache if it is not there yet.
func Install(ctx context.Context, cache, name string) (bin string, err error) {
	home := Home(cache, name)             // the programs contain this path, so it cannot be changed afterwards
	whole := filepath.Join(home, "whole") // exists after a complete installation
	lock, err := os.OpenFile(filepath.Join(cache, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return "", fmt.Errorf("lock the cache of programs: %w", err)
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", fmt.Errorf("lock the cache of programs: %w", err)
	}
	if _, err := os.Stat(whole); err == nil {
		return filepath.Join(home, "bin"), nil
	}
	program := ""
	for _, name := range []string{"micromamba", "mamba", "conda"} {
		if program, err = exec.LookPath(name); err == nil {
			break
		}
	}
	if err != nil {
		return "", ErrNoInstaller
	}

	if err := os.RemoveAll(home); err != nil { // what an interrupted installation has left
		return "", fmt.Errorf("remove half an installation: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// With --quiet, micromamba would not say why it has failed.
	cmd := exec.CommandContext(ctx, program, "create", "--yes", "--prefix", home, "--channel", "conda-forge", "--override-channels")
	cmd.Args = append(cmd.Args, strings.Fields(name)...)
	cmd.WaitDelay = time.Second // its own children may keep the output open
	if out, err := cmd.CombinedOutput(); err != nil {
		if ctx.Err() != nil {
			err = ctx.Err()
		}
		_ = os.RemoveAll(home)
		return "", fmt.Errorf("%s create %s: %w: %s", filepath.Base(program), name, err, reasonIn(out))
	}
	if err := os.WriteFile(whole, nil, 0o644); err != nil {
		return "", fmt.Errorf("complete the installation: %w", err)
	}
	return filepath.Join(home, "bin"), nil
}

// reasonIn returns the critical error of micromamba, without the advice that follows it. Otherwise it returns the last line.
func reasonIn(out []byte) string {
	text := strings.TrimSpace(string(out))
	if _, reason, found := strings.Cut(text, "critical libmamba "); found {
		first, rest, _ := strings.Cut(reason, "\n")
		second, _, _ := strings.Cut(rest, "\n")
		return strings.Join(strings.Fields(first+" "+second), " ")
	}
	return text[strings.LastIndex(text, "\n")+1:]
}
