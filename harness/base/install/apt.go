package install

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

const aptGet = "apt-get"

// aptSource unpacks the packages of Debian or Ubuntu into the cache. That needs no root, and runs none of their scripts.
var aptSource = source{
	programs: []string{aptGet},
	has:      func(s Server) bool { return s.Unpacked != nil },
	folders:  aptFolders,
	get:      getFromApt,
}

var systemVersion = regexp.MustCompile(`(?m)^VERSION_ID="?([\w.]+)`)

// aptHome is the folder of a server. Its programs use the libraries of the system, so each release has its own.
func aptHome(cache string, s Server) string {
	home := filepath.Join(cache, s.Debian[0]+"-apt")
	release, _ := os.ReadFile("/etc/os-release") // without it, there is no version
	if found := systemVersion.FindSubmatch(release); found != nil {
		home += "-" + string(found[1])
	}
	return home
}

func aptFolders(s Server) []string {
	cache, err := s.cache()
	if err != nil {
		return nil
	}
	return []string{filepath.Join(aptHome(cache, s), "bin")}
}

// aptSettings keep all that apt writes in one folder. Its sources, keys and proxies stay those of the machine.
// Lines with #clear are commands: they drop the hooks, which maintain the machine's own lists.
const aptSettings = `Dir::State::Lists "%[1]s/lists";
Dir::Cache "%[1]s";
Dir::Cache::Archives "%[1]s/archives";
Dir::Cache::pkgcache "pkgcache.bin";
Dir::Cache::srcpkgcache "";
Dir::Log "%[1]s";
Debug::NoLocking "true";
Acquire::Languages "none";
#clear APT::Update;
#clear APT::Install;
#clear AptCli::Hooks;
#clear DPkg;
`

// apt runs apt-get in a folder that it has to itself.
type apt struct{ dir string }

func (a apt) path(name string) string { return filepath.Join(a.dir, name) }

func (a apt) run(ctx context.Context, command string, args ...string) error {
	return run(ctx, append([]string{aptGet, command, "--quiet", "--config-file", a.path("apt.conf")}, args...)...)
}

func getFromApt(ctx context.Context, user User, servers []Server) error {
	cache, err := servers[0].cache()
	if err == nil {
		cache, err = filepath.Abs(cache)
	}
	if err != nil {
		return err
	}
	user.tell("%s. Unpacking the packages from apt into %s.", notInstalled(servers), cache)
	unlock, err := lock(ctx, filepath.Join(cache, "apt-lock"))
	if err != nil {
		return fmt.Errorf("lock the cache of programs: %w", err)
	}
	defer unlock()
	if servers = only(servers, func(s Server) bool { return s.in(aptFolders(s)...) == "" }); len(servers) == 0 {
		return nil // another test was faster
	}
	a := apt{filepath.Join(cache, "apt-work")}
	defer os.RemoveAll(a.dir)
	err = errors.Join(os.RemoveAll(a.dir), os.MkdirAll(a.path("lists/partial"), 0o755),
		os.WriteFile(a.path("apt.conf"), fmt.Appendf(nil, aptSettings, a.dir), 0o644))
	if err != nil {
		return err
	}
	// The machine's own lists may be old or empty. A source that fails need not be the one with the servers.
	updated := a.run(ctx, "update")
	for _, s := range servers {
		if err := a.unpack(ctx, s, aptHome(cache, s)); err != nil {
			return errors.Join(updated, err)
		}
	}
	return nil
}

func lock(ctx context.Context, path string) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	waited := process.Poll(ctx, nil, func() bool {
		err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		return !errors.Is(err, syscall.EWOULDBLOCK)
	})
	if err != nil {
		return nil, errors.Join(waited, err, file.Close())
	}
	return func() { _ = file.Close() }, nil
}

// unpack creates home completely or not at all. It has the server's packages, and the dependencies that the machine lacks.
func (a apt) unpack(ctx context.Context, s Server, home string) error {
	part := a.path("part")
	err := errors.Join(os.RemoveAll(a.path("archives")), os.MkdirAll(a.path("archives/partial"), 0o755),
		os.MkdirAll(filepath.Join(part, "bin"), 0o755))
	if err != nil {
		return err
	}
	options := []string{"--download-only", "--reinstall", "--no-install-recommends", "--yes"}
	if err := a.run(ctx, "install", slices.Concat(options, s.Debian)...); err != nil {
		return err
	}
	for _, archive := range glob(a.dir, "archives/*.deb") {
		if strings.HasPrefix(archive, "archives/libc6_") { // an update of it would not fit the machine's loader
			continue
		}
		if err := run(ctx, "dpkg-deb", "--extract", a.path(archive), filepath.Join(part, "root")); err != nil {
			return err
		}
	}
	if err := writeLaunchers(s, part, home); err != nil {
		return err
	}
	if s.in(filepath.Join(part, "bin")) == "" {
		return fmt.Errorf("the packages from apt have no %s", s.Programs[0])
	}
	return errors.Join(os.RemoveAll(home), os.Rename(part, home))
}
