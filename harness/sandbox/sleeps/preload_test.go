//go:build live

package sleeps

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// For each line of its input, a program prints the length of the timers that its runtime gets. The user's own preload
// has set a variable.
var programs = map[string]struct {
	main, env string
	files     map[string]string
	sites     []string
}{
	"node": {"main.mjs", "NODE_OPTIONS=--require ./own.cjs", map[string]string{
		"own.cjs":                   "globalThis.seen = []",
		"node_modules/lib/index.js": "module.exports = (ms) => new Promise((done) => setTimeout(done, ms))",
		"main.mjs": `import { setTimeout as wait } from 'node:timers/promises'; import { createHook } from 'node:async_hooks'; import lib from 'lib'
const sleep = (ms) => new Promise((done) => setTimeout(() => done(), ms))
createHook({ init: (id, type, by, timer) => type === 'Timeout' && seen.push(timer._idleTimeout) }).enable()
process.stdin.on('data', async () => {
  await sleep(500)
  await wait(500)
  await Promise.all([sleep(500), lib(500)])
  console.log(seen.splice(0).join(' '))
})`,
	}, []string{"main.mjs:2 from main.mjs:5", "main.mjs:6", "main.mjs:2 from main.mjs:7"}},
	"python3": {"main.py", "PYTHONPATH=site-packages", map[string]string{
		"site-packages/sitecustomize.py": "import builtins\nbuiltins.seen = []",
		"site-packages/lib.py":           "import time\ndef wait(): time.sleep(0.5)",
		"main.py": `import asyncio, lib, sys, time
def sleep(): time.sleep(0.5)
async def handle():
    sleep()
    await asyncio.sleep(0.5)
    sleep(), lib.wait()
note = time.sleep.__wrapped__ = lambda seconds: seen.append(round(seconds * 1000))
loop = asyncio.new_event_loop()
loop.call_later = lambda seconds, *call: note(seconds) or loop.call_soon(*call)
for _ in sys.stdin:
    loop.run_until_complete(handle())
    print(*seen, flush=True)
    seen.clear()`,
	}, []string{"main.py:2 from main.py:4", "main.py:5", "main.py:2 from main.py:6"}},
}

func TestARunningProcessShortensOnlyTheListedSleeps(t *testing.T) {
	for runtime, program := range programs {
		t.Run(runtime, func(t *testing.T) {
			t.Parallel()
			p := written(t)
			cmd := exec.CommandContext(t.Context(), runtime, program.main)
			cmd.Dir, cmd.Stderr = projectWith(t, program.files), os.Stderr
			cmd.Env = append(os.Environ(), p.Variables(process.Spec{Dir: cmd.Dir, Env: []string{program.env}})...)
			in, _ := cmd.StdinPipe()
			out, _ := cmd.StdoutPipe()
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = cmd.Wait() })
			lines := bufio.NewScanner(out)
			expect := func(short []string, want string) {
				if err := p.Shorten(short); err != nil {
					t.Fatal(err)
				}
				mark := p.Mark()
				fmt.Fprintln(in)
				lines.Scan()
				var logged []string
				for _, e := range p.Since(mark).Plain() {
					logged = append(logged, e.Site)
				}
				if lines.Text() != want || !slices.Equal(logged, program.sites) {
					t.Errorf("slept %q at %q, want %q at %q", lines.Text(), logged, want, program.sites)
				}
			}
			expect(program.sites[:2], "2 2 500 500")
			expect(nil, "500 500 500 500")
		})
	}
}

func TestEachKindOfTimerRunsUntilItIsCancelled(t *testing.T) {
	// The lines 2 to 6 of each program leave a timer. Node runs them in a child that gets other options.
	dir := projectWith(t, map[string]string{
		"own.cjs": "",
		"node":    `require('child_process').fork('main.mjs', { env: { NODE_OPTIONS: '--require ./own.cjs' } })`,
		"main.mjs": `import * as timers from 'node:timers'; import * as promises from 'node:timers/promises'
setTimeout(Date, 30000)
timers.setTimeout(Date, 30000)
promises.scheduler.wait(30000)
promises.setInterval(30000)
setInterval(Date, 3600000)
clearTimeout(setTimeout(Date, 40000))
timers.clearInterval(setInterval(Date, 40000))
{ using timer = setTimeout(Date, 40000) }
setTimeout(Date, 40000).close(); clearTimeout(+setTimeout(Date, 40000))
await promises.setTimeout(40000, 0, { signal: AbortSignal.abort() }).catch(Date)
setTimeout(process.exit, 500)`,
		"python3": `import asyncio, os, threading; loop = asyncio.new_event_loop()
threading.Timer(30, print).start()
loop.call_later(30, print)
async def nap(): await asyncio.sleep(30)
def end(): stopped.wait(30)
threading.Timer(3600, print).start()
timer = threading.Timer(40, print); timer.start(); timer.cancel()
loop.call_later(40, print).cancel()
stopped = threading.Event(); stopped._cond.wait = lambda _: os._exit(0)
task = loop.create_task(nap()); loop.call_later(0.5, end); loop.run_forever()`,
	})
	for runtime, file := range map[string]string{"node": "main.mjs", "python3": "python3"} {
		p, began := written(t), time.Now()
		cmd := exec.CommandContext(t.Context(), runtime, runtime)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), p.Variables(process.Spec{Dir: dir})...)
		out, err := cmd.CombinedOutput()
		got := p.Running(began)
		others := slices.DeleteFunc(slices.Clone(got), func(timer Timer) bool { return timer.Lasts == 30*time.Second })
		if err != nil || len(got) != 5 || !slices.Equal(others, []Timer{{file + ":6", time.Hour}}) {
			t.Errorf("%s: got %v, %v: %s", runtime, got, err, out)
		}
	}
}

func TestATimerIsNamedByItsSourceBehindACompilerOrALibrary(t *testing.T) {
	dir := projectWith(t, map[string]string{
		"node":      "process.setSourceMapsEnabled(true); require('./built.js'); process.exit()",
		"built.js":  "(()=>{\nsetInterval(Date,30000);setInterval(Date,40000)\n})()\n//# sourceMappingURL=built.map",
		"built.map": `{"version": 3, "sources": ["jobs.ts"], "names": [], "mappings": ";AACA,wBAGA"}`,
		"site-packages/lib.py": `import asyncio
async def repeat(job, seconds):
    while True: await asyncio.sleep(seconds); job()
async def keep_alive(): await asyncio.sleep(50)`,
		"python3": `import asyncio, os, sys; sys.path.append("site-packages"); import lib
def pay(): pass
async def main():
    jobs = asyncio.create_task(lib.repeat(pay, 30)), asyncio.create_task(lib.keep_alive())
    await asyncio.sleep(0); os._exit(0)
asyncio.run(main())`,
	})
	for runtime, want := range map[string][]Timer{
		"node":    {{"jobs.ts:2", 30 * time.Second}, {"jobs.ts:5", 40 * time.Second}},
		"python3": {{"python3:2", 30 * time.Second}},
	} {
		p, began := written(t), time.Now()
		cmd := exec.CommandContext(t.Context(), runtime, runtime)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), p.Variables(process.Spec{Dir: dir})...)
		out, err := cmd.CombinedOutput()
		if got := p.Running(began); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %v, %v: %s", runtime, got, err, out)
		}
	}
}

func TestAProcessThatServesWithoutThePreloadIsNamed(t *testing.T) {
	dir := projectWith(t, map[string]string{
		"server.js": "require('net').createServer().listen(0, '127.0.0.1', () => console.log(process.title))",
		"launch.js": "require('child_process').spawn('sh', ['-c', '--', process.argv[2]], { stdio: 'inherit' })",
	})
	for command, want := range map[string][]string{
		"NODE_OPTIONS=--title=own node server.js":                              {"node"},
		"node launch.js 'NODE_OPTIONS=--title=own node server.js'":             nil,
		`node launch.js 'A=1 NODE_OPTIONS="--title=own -r fs" node server.js'`: nil,
	} {
		p := written(t)
		cmd := exec.Command("sh", "-c", command)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), p.Variables(process.Spec{Dir: dir})...)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		out, _ := cmd.StdoutPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		title, _ := bufio.NewReader(out).ReadString('\n')
		got := p.Lacking([]int{cmd.Process.Pid})
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		if title != "own\n" || !slices.Equal(got, want) {
			t.Errorf("%s: the title is %q, and %q lack the preload", command, title, got)
		}
	}
}

func TestEachKindOfTimerCanBeFiredAndAnInventedAnswerIsWatched(t *testing.T) {
	// Each program prints six lines once its timers have fired.
	dir := projectWith(t, map[string]string{
		"node": `const promises = require('timers/promises'), say = () => console.log('fired')
setTimeout(say, 3e6)
setInterval(say, 3e6)
promises.setTimeout(3e6).then(say)
new Promise((done) => setTimeout(done, 3e6)).then(say)
const made = Promise.withResolvers(); setTimeout(made.resolve, 3e6); made.promise.then(say)
;(async () => { for await (const _ of promises.setInterval(3e6)) say() })()
console.log(JSON.parse(process.argv[2]).approved)`,
		"python3": `import asyncio, json, os, sys, threading, time
def say(*_): os.write(1, b"fired\n")
threading.Timer(3000, say).start()
threading.Thread(target=lambda: say(time.sleep(3000))).start()
threading.Thread(target=lambda: say(threading.Event().wait(3000))).start()
async def nap(): say(await asyncio.sleep(3000))
loop = asyncio.new_event_loop(); loop.call_later(3000, say)
loop.call_later(3001, say)
task = loop.create_task(nap())
print(json.loads(sys.argv[1]).get("approved"), flush=True); loop.run_forever()`,
	})
	for _, runtime := range []string{"node", "python3"} {
		p := written(t)
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		cmd := exec.CommandContext(ctx, runtime, runtime, WatchedAnswer)
		cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), p.Variables(process.Spec{Dir: dir})...), os.Stderr
		out, _ := cmd.StdoutPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		lines, fired := bufio.NewScanner(out), 0
		lines.Scan()
		_ = process.Poll(ctx, nil, func() bool { return len(p.Running(time.Now())) == 6 })
		var sites []string
		for _, timer := range p.Running(time.Now()) {
			sites = append(sites, timer.Site)
		}
		p.Fire(ctx, sites)
		for fired < 6 && lines.Scan() {
			fired++
		}
		stop()
		_ = cmd.Wait()
		if members, _ := p.Members(0); fired != 6 || !slices.Equal(members, []string{"approved"}) {
			t.Errorf("%s: %d of %q have fired, and it looked for %q", runtime, fired, sites, members)
		}
	}
}
