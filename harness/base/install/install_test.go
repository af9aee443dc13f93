package install

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// machine has only some scripts on its PATH, and lacks two servers.
func machine(t *testing.T, scripts map[string]string) []Server {
	t.Helper()
	bin, cache := filepath.Join(t.TempDir(), "bin"), filepath.Join(t.TempDir(), "Ann's cache")
	for name, script := range scripts {
		write(t, filepath.Join(bin, name), "#!/bin/sh\nPATH=/usr/bin:/bin\n"+script+"\n")
	}
	t.Setenv("PATH", bin)
	var servers []Server
	for _, name := range []string{"alpha", "beta"} {
		servers = append(servers, Server{
			Title: strings.ToUpper(name), Programs: []string{name + "d"}, Cache: cache, Conda: name + "=1", Brew: name,
			Debian: []string{name}, Unpacked: []Unpacked{{Pattern: "usr/bin/*", PrefixFlag: "--prefix"}},
		})
	}
	return servers
}

func write(t *testing.T, path, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, []byte(text), 0o755))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestOneLineNamesAllMissingServersAndOneStep(t *testing.T) {
	for program, want := range map[string]string{
		"none":       "install micromamba, with which Idemstorm gets what is missing, or put alphad and betad on the PATH",
		"micromamba": "offline); put alphad and betad on the PATH",
		"apt-get":    "apt-get install alpha beta",
		"brew":       "installed; run: brew install alpha beta",
	} {
		err := Get(t.Context(), User{}, machine(t, map[string]string{program: "echo offline; exit 1"})...)
		if err == nil || !strings.HasPrefix(err.Error(), "ALPHA and BETA are not installed") || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("with %s: %v", program, err)
		}
	}
}

func TestHomebrewRunsOnlyAfterOneYes(t *testing.T) {
	const installs = `shift; for f; do d=${0%/*}/../opt/$f/bin; mkdir -p $d; cp $0 $d/${f}d; done`
	servers := machine(t, map[string]string{"brew": installs})
	for _, yes := range []bool{false, true} {
		asked := ""
		err := Get(t.Context(), User{Confirm: func(_ context.Context, q string) bool { asked += q; return yes }}, servers...)
		if asked != "ALPHA and BETA are not installed. Run brew install alpha beta?" {
			t.Errorf("asked %q", asked)
		}
		if (err == nil) != yes || (servers[1].Find() != "") != yes {
			t.Errorf("after the answer %v: %v, found %q", yes, err, servers[1].Find())
		}
	}
}

func TestCondaGetsOnlyWhatIsMissingAndOnlyOnce(t *testing.T) {
	servers := machine(t, map[string]string{"alphad": "", "micromamba": `mkdir -p "$4/bin"; cp $0 "$4/bin/betad"`})
	var told []string
	for range 2 {
		check(t, Get(t.Context(), User{Tell: func(line string) { told = append(told, line) }}, servers...))
	}
	if len(told) != 1 || !strings.HasPrefix(told[0], "BETA is not installed.") {
		t.Errorf("told %q", told)
	}
}

func TestAptUnpacksWhatCondaCouldNotGet(t *testing.T) {
	servers := machine(t, map[string]string{
		"conda":   "exit 1",
		"apt-get": `[ "$5" = --download-only ] && touch "${4%/*}/archives/$9.deb"`, // its update fails, as with one dead source
		"dpkg-deb": `mkdir -p "$3/usr/bin" "$3/usr/lib/any-linux-gnu"; program="$3/usr/bin/$(basename "$2" .deb)d"
			printf '#!/bin/sh\necho "$LD_LIBRARY_PATH" "$@"' >"$program"; chmod +x "$program"`,
	})
	check(t, Get(t.Context(), User{}, servers...))
	for _, s := range servers {
		out, err := exec.Command(s.Find(), "--first").Output()
		usr := filepath.Join(aptHome(s.Cache, s), "root/usr")
		if want := usr + "/lib/any-linux-gnu --first --prefix=" + usr + "\n"; err != nil || !strings.HasSuffix(string(out), want) {
			t.Errorf("%s printed %q: %v", s.Title, out, err)
		}
	}
}

func TestAFailedUnpackingLeavesNothing(t *testing.T) {
	s := machine(t, map[string]string{
		"apt-get":  `touch "${4%/*}/archives/$9.deb"`,
		"dpkg-deb": `mkdir -p "$3/usr/bin"; cp $0 "$3/usr/bin/alphad"; echo disk full; exit 1`,
	})[0]
	if path, err := s.Program(t.Context()); path != "" || err == nil || !strings.Contains(err.Error(), "disk full") {
		t.Errorf("got %q, %v", path, err)
	}
	if left := glob(s.Cache, "*/*"); len(left) > 0 {
		t.Errorf("left behind: %q", left)
	}
}

func TestALinkIntoAnInstalledPackageLeadsToTheMachine(t *testing.T) {
	root := t.TempDir()
	link := filepath.Join(root, "usr/bin/server")
	check(t, os.MkdirAll(filepath.Dir(link), 0o755))
	check(t, os.Symlink("env", link))
	check(t, linkToSystem(root))
	_, err := exec.LookPath(link)
	check(t, err)
}
