//go:build live

package launch

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// launchedServer answers with its folder and the variable MODE.
const launchedServer = `const fs = require('fs'), { env, argv } = process
if (env.WRITES) fs.appendFileSync(env.WRITES, 'x')
if (env.PARENT && !fs.readFileSync('/proc/' + process.ppid + '/comm', 'utf8').startsWith(env.PARENT)) process.exit(1)
if (env.TITLE) process.title = env.TITLE
require('http').createServer((_, res) => res.end(require('path').basename(process.cwd()) + ' ' + env.MODE)).listen(argv[2] ?? env.PORT)`

// launched is a project whose start command is a line of the shell.
type launched struct {
	*testing.T
	ctx         context.Context
	use         *shortcut.Use
	dir, script string
}

func newLaunched(t *testing.T, script string) launched {
	l := launched{T: t, dir: filepath.Join(t.TempDir(), "app"), script: script}
	l.ctx = new(shortcut.Book).Open(t.Context())
	l.use = shortcut.In(l.ctx)
	l.must(os.MkdirAll(filepath.Join(l.dir, "real"), 0o755))
	for name, text := range map[string]string{"s.js": launchedServer, "built.js": "old", "package.json": `{"scripts": {"start": "node s.js"}}`} {
		l.must(os.WriteFile(filepath.Join(l.dir, name), []byte(text), 0o644))
	}
	return l
}

func (l launched) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// testbed has a view of its own.
func (l launched) testbed() *Sealed {
	v, err := view.New(view.Options{Dir: l.dir, Through: []string{filepath.Join(l.dir, "real")}})
	l.must(err)
	l.Cleanup(func() { l.must(v.Close()) })
	bed := sealed(l)
	bed.Network.View = v
	return bed
}

func (l launched) start(bed *Sealed, n int, ready string) *Child {
	s, log := server(l, n, ""), filepath.Join(l.TempDir(), "log")
	s.Kind, s.Ready = "server", ready
	s.Command = func(port int) (process.Spec, error) {
		env := []string{"PORT=" + strconv.Itoa(port), "MODE=given", "STORE=db:" + strconv.Itoa(70000+n), "npm_config_update_notifier=false"}
		return process.Spec{Path: "sh", Args: []string{"-c", l.script}, Dir: l.dir, Env: env, Log: log}, nil
	}
	c := bed.Prepare(s).(*Child)
	l.Cleanup(func() { l.must(c.Kill()) })
	l.must(c.Start(l.ctx))
	return c
}

func TestALauncherRunsAgainOnlyIfItsProgramMayNeedIt(t *testing.T) {
	for name, c := range map[string]struct {
		script  string
		skipped bool
	}{
		"npm":                            {"npm start", true},
		"a build, and then exec":         {"cp s.js built.js; exec node built.js", true},
		"a folder and a variable":        {"cd real; MODE=own node ../s.js; :", true},
		"a removed variable":             {"unset MODE; node s.js; :", true},
		"the port as an argument":        {"node s.js $PORT; :", true},
		"no launcher":                    {"exec node s.js", false},
		"an address in a variable":       {"URL=x://$STORE node s.js; :", false},
		"an address in a file":           {"echo $STORE >settings; node s.js; :", false},
		"a new value each time":          {"BOOT=$(date +%N) node s.js; :", false},
		"a migration":                    {`node -e "net.connect(5432, 'db').on('error', () => {})"; node s.js; :`, false},
		"data in a file":                 {"touch data; WRITES=data node s.js; :", false},
		"a real file":                    {"touch real/started; node s.js; :", false},
		"a sibling":                      {"sleep 60 & node s.js; :", false},
		"the primary of a cluster":       {`node -e "cluster.setupPrimary({exec: 's.js', execArgv: []}); cluster.fork()"; :`, true},
		"a channel to the parent":        {`node -e "child_process.fork('s.js', {execArgv: []})"; :`, false},
		"an inherited file":              {"exec 7<s.js; node s.js; :", false},
		"output to another place":        {"node s.js >/dev/null; :", false},
		"a title":                        {"TITLE=web node s.js; :", false},
		"a program that fails by itself": {"PARENT=sh node s.js; :", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLaunched(t, c.script)
			bed := l.testbed()
			first, second := l.start(bed, 1, "/"), l.start(bed, 2, "/")
			if first.SkipsLauncher() || second.SkipsLauncher() != c.skipped {
				t.Errorf("skipped at the first start: %v, at the second: %v", first.SkipsLauncher(), second.SkipsLauncher())
			}
			if got, want := get(seal.Client, second.URL()), get(seal.Client, first.URL()); got != want {
				t.Errorf("the second process answers %q, and the first %q", got, want)
			}
		})
	}
}

func TestAViewWithAnOlderBuildRunsTheLauncher(t *testing.T) {
	l := newLaunched(t, "cp s.js built.js; node built.js; :")
	l.start(l.testbed(), 1, "/")
	if l.start(l.testbed(), 1, "/").SkipsLauncher() {
		t.Error("the older build was started")
	}
}

func TestAViewNeedNotHaveTheLogsOfALauncher(t *testing.T) {
	l := newLaunched(t, "mkdir ../.tool; echo started >../.tool/log; node s.js; :")
	l.start(l.testbed(), 1, "/")
	if !l.start(l.testbed(), 1, "/").SkipsLauncher() {
		t.Error("the launcher ran again")
	}
}

func TestAKilledWorkerSkipsItsLauncherUntilThatIsSuspended(t *testing.T) {
	l := newLaunched(t, "node s.js; :")
	worker := l.start(l.testbed(), 1, ReadyAtOnce)
	for _, want := range []bool{true, false, true} {
		l.must(process.Poll(l.ctx, worker.Current().Exited(), func() bool { return strings.HasPrefix(get(seal.Client, worker.URL()), "app") }))
		l.must(worker.Kill())
		l.must(worker.Start(l.ctx))
		if worker.SkipsLauncher() != want {
			t.Errorf("skipped: %v, want %v", !want, want)
		}
		l.use.Suspend(want)
	}
}
