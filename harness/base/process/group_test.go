package process

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// stubborn starts a grandchild that ignores SIGTERM. It holds the pipe $1 open for as long as it lives.
const stubborn = `(trap '' TERM; echo up; exec sleep 120) > "$1" & wait`

func startShell(t *testing.T, script, pipe string) *Process {
	p, err := Start(Spec{Path: "sh", Args: []string{"-c", script, "sh", pipe}, Log: os.DevNull})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// The test binary also plays a harness that is killed.
func TestMain(m *testing.M) {
	args := []string{"-c", stubborn, "sh", os.Getenv("PIPE")}
	if os.Getenv("PLAY_HARNESS") == "" {
		m.Run()
	} else if p, err := Start(Spec{Path: "sh", Args: args, Log: os.DevNull}); err == nil {
		os.Stdout.Close() // tells the test that Start has returned
		<-p.Exited()
	}
}

func TestNoGrandchildStaysBehind(t *testing.T) {
	for name, begin := range map[string]func(t *testing.T, pipe string) (end func()){
		"the child is stopped": func(t *testing.T, pipe string) func() {
			p := startShell(t, stubborn, pipe)
			return func() { _ = p.Stop(t.Context(), 20*time.Millisecond) }
		},
		"the child dies": func(t *testing.T, pipe string) func() {
			p := startShell(t, stubborn, pipe)
			return func() { _ = p.cmd.Process.Kill(); <-p.Exited() }
		},
		"a command is interrupted": func(t *testing.T, pipe string) func() {
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error)
			go func() { done <- Run(exec.CommandContext(ctx, "sh", "-c", stubborn, "sh", pipe)) }()
			return func() { cancel(); <-done }
		},
		"the harness is killed": func(t *testing.T, pipe string) func() {
			harness := exec.Command(os.Args[0])
			harness.Env = append(os.Environ(), "PLAY_HARNESS=1", "PIPE="+pipe)
			started, _ := harness.StdoutPipe()
			if err := harness.Start(); err != nil {
				t.Fatal(err)
			}
			_, _ = io.ReadAll(started)
			return func() { _, _ = harness.Process.Kill(), harness.Wait() }
		},
	} {
		t.Run(name, func(t *testing.T) { lastWords(t, begin) })
	}
}

func TestAServerBehindAShellMayFinishAfterSIGTERM(t *testing.T) {
	const slow = `(trap 'sleep 0.1; echo saved; exit' TERM; echo up; for _ in $(seq 1200); do sleep 0.1; done) > "$1" & wait`
	words := lastWords(t, func(t *testing.T, pipe string) func() {
		p := startShell(t, slow, pipe)
		return func() { _ = p.Stop(t.Context(), time.Minute) }
	})
	if words != "saved\n" {
		t.Errorf("its last words are %q", words)
	}
}

// lastWords calls end after the grandchild's first line, and returns what it writes until it is gone.
func lastWords(t *testing.T, begin func(t *testing.T, pipe string) (end func())) string {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	end := begin(t, path)
	pipe, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	_ = pipe.SetReadDeadline(time.Now().Add(time.Minute))
	lines := bufio.NewReader(pipe)
	if _, err := lines.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	end()
	rest, err := io.ReadAll(lines)
	if err != nil {
		t.Errorf("the grandchild still lives: %v", err)
	}
	return string(rest)
}
