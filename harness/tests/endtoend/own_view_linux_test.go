//go:build live

package endtoend

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// onceInAFolder is testdata/dialled as a development server. It notes each start, and each end beside another process.
const onceInAFolder = `const fs = require('fs'), http = require('http'), net = require('net'), { env } = process
fs.mkdtempSync(env.STARTS + '/began')
const end = () => { fs.mkdtempSync(env.STARTS + '/ended'); process.exit(1) }
const emit = http.Server.prototype.emit
http.Server.prototype.emit = function (event, request) {
  if (event === 'request' && env.LOGS) fs.appendFileSync('requests.log', request.url + '\n')
  if (event === 'request' && env.LOCKS && request.method === 'POST') fs.rmdirSync(fs.mkdtempSync('lock'))
  return emit.apply(this, arguments)
}
if (env.SOCKET) {
  fs.writeFileSync('built.js', 'built')
  net.connect('dev.sock', end).on('error', () => {
    fs.rmSync('dev.sock', { force: true })
    net.createServer().listen('dev.sock', () => require('./server'))
  })
} else {
  try { process.kill(Number(fs.readFileSync('dev.pid', 'utf8')), 0); end() } catch {}
  fs.writeFileSync('dev.pid', String(process.pid))
  require('./server')
}`

func TestAServerThatRunsOnceInAFolderGetsItsOwnViewUnlessRequestsNeedFiles(t *testing.T) {
	t.Parallel()
	const servers = 2 // of a shared testbed
	for _, c := range []struct {
		name, env string
		ended     int // at most, unless it runs alone
		alone     bool
	}{
		{name: "a pid file and a log", env: "LOGS=1"},
		{name: "a socket", env: "SOCKET=1", ended: 2 * (servers - 1)},
		{name: "a lock for each request", env: "LOCKS=1", alone: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir, starts := dialledWithStart(t, onceInAFolder), t.TempDir()
			env := []string{"STARTS=" + starts, "TMPDIR=" + newBelongings(t).temp, c.env}
			output, exit := runIn(t, dir, env, "test", "--curl="+dialledOrder, "--schema=schema.sql", "--downloads=false",
				"--only=explore", "--parallel=1", "--time=1h", "--allow", starts, "--", "node", "start.js")
			file, _ := os.ReadFile(filepath.Join(dir, "idemstorm.yaml")) // then it lacks all
			if exit != verdict.ExitHeld || strings.Contains(string(file), "one_process") != c.alone {
				t.Fatalf("exit code %d:\n%s\n%s", exit, output, file)
			}
			began, _ := filepath.Glob(filepath.Join(starts, "began*"))
			ended, _ := filepath.Glob(filepath.Join(starts, "ended*"))
			if !c.alone && (len(began) != servers+len(ended) || len(ended) > c.ended) {
				t.Errorf("%d starts, of which %d have ended beside another process:\n%s", len(began), len(ended), output)
			}
		})
	}
}
