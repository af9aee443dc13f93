//go:build live

package endtoend

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// The service runs behind a shell, and never answers its first order. It is sealed, and also not.
func TestASignalDuringTheFirstRequestLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	// Under nohup, the command would inherit an ignored SIGHUP and keep ignoring it. A caught signal is not inherited.
	if signal.Ignored(syscall.SIGHUP) {
		caught := make(chan os.Signal, 1)
		signal.Notify(caught, syscall.SIGHUP)
		defer signal.Stop(caught)
	}
	for _, test := range []struct {
		sent          syscall.Signal
		command, line string
	}{
		{syscall.SIGHUP, "run pairs.yaml --out out", "sealed: false"},
		{syscall.SIGKILL, "run pairs.yaml --out out", "sealed: false"},
		{syscall.SIGKILL, "run pairs.yaml --out out", "sealed: true\nallow: [./signs]"},
		{syscall.SIGINT, "explore --crash-points", "sealed: true\nallow: [./signs]"},
	} {
		c, b, sent, command := newCareless(t, "hang"), newBelongings(t), test.sent, test.command
		file := filepath.Join(c.dir, "idemstorm.yaml")
		text, err := os.ReadFile(file)
		if err := errors.Join(err, os.WriteFile(file, append(text, test.line+"\n"...), 0o600),
			os.Mkdir(filepath.Join(c.dir, "signs"), 0o755), os.Symlink("signs/hanging", filepath.Join(c.dir, "hanging"))); err != nil {
			t.Fatal(err)
		}
		var output strings.Builder
		cmd := exec.CommandContext(t.Context(), program(t), strings.Fields(command)...)
		cmd.Dir, cmd.Env, cmd.Stderr = c.dir, slices.Concat(c.env, b.environment()), &output
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		await(t, "the first order", 2*time.Minute, func() bool {
			_, err := os.Stat(filepath.Join(c.dir, "hanging"))
			return err == nil
		})
		b.family = descendants(t, cmd.Process.Pid)
		if err := cmd.Process.Signal(sent); err != nil {
			t.Fatal(err)
		}
		err = cmd.Wait()
		interrupted := cmd.ProcessState.ExitCode() == verdict.ExitInconclusive && strings.HasSuffix(output.String(), "interrupted before there was a verdict\n")
		if sent != syscall.SIGKILL && !interrupted {
			t.Errorf("%s after %v: %v: %s", command, sent, err, &output)
		}
		b.awaitNothingLeft(t)
	}
}

// The service never opens its port, so the signal comes before the recording.
func TestASignalDuringTheStartDoesNotBlameTheService(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	text := "version: 6\nsealed: false\nrecord: \"true\"\nstart: {command: [sh, -c, 'touch started; exec sleep 600']}\n"
	if err := os.WriteFile(filepath.Join(dir, "idemstorm.yaml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	var output strings.Builder
	cmd := exec.CommandContext(t.Context(), program(t), "test")
	cmd.Dir, cmd.Stderr = dir, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	await(t, "the start of the service", 2*time.Minute, func() bool {
		_, err := os.Stat(filepath.Join(dir, "started"))
		return err == nil
	})
	if err := cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	err := cmd.Wait()
	if cmd.ProcessState.ExitCode() != verdict.ExitInconclusive || !strings.Contains(output.String(), "idemstorm: interrupted") {
		t.Errorf("%v: %s", err, &output)
	}
}

func TestAServiceThatDiesAtItsFirstRequestShowsItsLog(t *testing.T) {
	t.Parallel()
	c := newCareless(t, "die")
	for _, command := range []string{"run pairs.yaml --out out", "target check", "explore"} {
		if out := c.run(verdict.ExitUnreachable, command); !strings.Contains(out, "Error: the till is on fire") {
			t.Errorf("%s: %s", command, out)
		}
	}
}

// The target file is a pipe that never ends. Like a computation, its reader does not look at any context.
func TestASignalEndsACommandThatDoesNotListen(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	pipe := filepath.Join(dir, "idemstorm.yaml")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	var output strings.Builder
	cmd := exec.CommandContext(t.Context(), program(t), "test", "idemstorm.yaml")
	cmd.Dir, cmd.Stderr = dir, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	await(t, "the command to read its file", time.Minute, func() bool {
		writer, err := os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if err == nil {
			t.Cleanup(func() { writer.Close() })
		}
		return err == nil
	})
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	err := cmd.Wait()
	if cmd.ProcessState.ExitCode() != verdict.ExitInconclusive || !strings.Contains(output.String(), "interrupted: the command did not finish") {
		t.Errorf("%v: %s", err, &output)
	}
}
