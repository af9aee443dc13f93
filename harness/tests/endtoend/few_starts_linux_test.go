//go:build live

package endtoend

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// countedStart notes each start of testdata/dialled. Without its shell, it gets the variable that ALONE names.
const countedStart = `const fs = require('fs'), { env } = process
const whole = fs.readFileSync('/proc/' + process.ppid + '/comm', 'utf8') === 'sh\n'
fs.mkdtempSync(env.STARTS + (whole ? '/whole' : '/direct'))
if (!whole && env.ALONE) env[env.ALONE] = env.VALUE
if (env.LATE) env.REDIS_URL = 'redis://' + env.LATE
require('./server')`

const dialledOrder = "curl localhost:8080/orders -H Idempotency-Key:1 -d a=1"

// dialledWithStart makes a project with the service of testdata/dialled, and a file start.js.
func dialledWithStart(t *testing.T, start string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if out, err := exec.Command("cp", "testdata/dialled/server.js", postgresClient, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, text := range map[string]string{"schema.sql": dialledTable, "start.js": start} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// exploreBelowShell returns the saved file, and counts the starts with and without the shell.
func exploreBelowShell(t *testing.T, source string, env ...string) (saved string, whole, direct int) {
	t.Helper()
	dir, starts := dialledWithStart(t, countedStart), t.TempDir()
	env = append([]string{"STARTS=" + starts, "TMPDIR=" + newBelongings(t).temp, "PWD=" + dir}, env...)
	output, exit := runIn(t, dir, env, "test", source,
		"--schema=schema.sql", "--downloads=false", "--only=explore", "--parallel=1", "--time=1h", "--allow", starts,
		"--", "sh", "-c", "node -e 0; node start.js; :") // like npm, that launcher gets the preloads
	if exit != verdict.ExitHeld {
		t.Fatalf("exit code %d:\n%s", exit, output)
	}
	count := func(kind string) int {
		found, _ := filepath.Glob(filepath.Join(starts, kind+"*"))
		return len(found)
	}
	file, _ := os.ReadFile(filepath.Join(dir, "idemstorm.yaml")) // then it lacks all
	return string(file), count("whole"), count("direct")
}

func TestALauncherRunsOnceAndALateRedisCostsNoStart(t *testing.T) {
	t.Parallel()
	saved, whole, direct := exploreBelowShell(t, "--curl="+dialledOrder, "LATE=cache")
	if whole != 1 || direct == 0 || direct > 2 || !strings.Contains(saved, `"cache:6379": redis`) {
		t.Errorf("%d starts with the launcher and %d without, and the file is:\n%s", whole, direct, saved)
	}
}

func TestARefusalWithoutTheLauncherLeadsToNoRepair(t *testing.T) {
	t.Parallel()
	saved, whole, direct := exploreBelowShell(t, "--curl="+dialledOrder, "ALONE=REDIS_URL", "VALUE=nonsense")
	if whole < 3 || direct == 0 || strings.Contains(saved, "one_process") {
		t.Errorf("%d starts with the launcher and %d without, and the file is:\n%s", whole, direct, saved)
	}
}

func TestTheLauncherOfARecordingDoesNotRunAgain(t *testing.T) {
	t.Parallel()
	_, whole, direct := exploreBelowShell(t, "--record="+dialledOrder)
	if whole != 1 || direct == 0 {
		t.Errorf("%d starts with the launcher and %d without", whole, direct)
	}
}
