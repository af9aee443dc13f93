//go:build live

package stacks

import (
	"bufio"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// Each client connects, waits for one byte, and then sends two steps through a library. The test is their store.
func TestEachRuntimeNamesTheLineThatWaitsForItsAnswer(t *testing.T) {
	dir := resolved(t.TempDir())
	must(0, os.CopyFS(dir, must(txtar.FS(must(txtar.ParseFile("testdata/clients.txtar"))))))
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", "client", ".")
	build.Dir, build.Stderr = dir, os.Stderr
	must(0, build.Run())
	for command, file := range map[string]string{
		"node plain.mjs": "plain.mjs", "node dist/typed.js": "typed.ts", "node dist/stale.js": "", "node dist/[bundle].js": "typed.ts",
		"python3 threads.py": "threads.py", "python3 tasks.py": "tasks.py", "ruby client.rb": "client.rb", "./client": "client.go",
		"node busy.js": "busy.js",
	} {
		t.Run(command, func(t *testing.T) {
			project := NewProject(dir, dir)
			found := watchClient(t, project, strings.Fields(command))
			for _, step := range []string{"first", "second"} {
				got := project.Source(found[step])
				if (got == nil) != (file == "") || got != nil && (got.File != file || !strings.Contains(got.Text, step)) {
					t.Errorf("the step %s has the source %+v", step, got)
				}
			}
		})
	}
}

func watchClient(t *testing.T, project *Project, command []string) map[string][]Frame {
	preloads, store := must(Write()), must(net.Listen("tcp", "127.0.0.1:0"))
	defer preloads.Close()
	spec := process.Spec{Path: command[0], Args: command[1:], Dir: project.root, Log: filepath.Join(t.TempDir(), "log")}
	spec.Env = append(preloads.Variables(spec), "PORT="+strconv.Itoa(store.Addr().(*net.TCPAddr).Port))
	client := must(process.Start(spec))
	defer func() { t.Logf("%v %s", client.Kill(), must(os.ReadFile(spec.Log))) }()
	go func() {
		<-client.Exited()
		_ = store.Close()
	}()
	conn := must(store.Accept())
	defer conn.Close()
	watch := preloads.Watch(t.Context(), client.PID(), project)
	defer watch.Close()
	var ended []Step
	steps := bufio.NewReader(conn)
	for range 3 {
		must(conn.Write([]byte("k")))
		held := strings.TrimSpace(must(steps.ReadString('\n')))
		watch.Look(t.Context(), ended)
		ended = []Step{{Name: held}}
	}
	return watch.Stacks()
}
