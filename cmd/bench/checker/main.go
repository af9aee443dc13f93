// Command checker is the measuring program of cmd/bench/checker.sh. It writes run directories with long, correct, generated histories in the real
// formats, and it runs a command and prints how long it took and how much memory it held.
//
//	checker write DIR OPERATIONS    a run directory
//	checker measure COMMAND…        seconds, processor seconds and the most MiB, on one line; the command's output is dropped
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"
)

func main() {
	if err := execute(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "checker:", err)
		os.Exit(1)
	}
}

func execute(args []string) error {
	if len(args) == 3 && args[0] == "write" {
		n, err := strconv.Atoi(args[2])
		if err != nil || n < duplicates {
			return fmt.Errorf("the number of operations must be at least %d, not %q", duplicates, args[2])
		}
		return write(args[1], n)
	}
	if len(args) < 2 || args[0] != "measure" {
		return errors.New("usage: checker write DIR OPERATIONS | checker measure COMMAND…")
	}

	// A failed command is an error: a checker that finds a violation stops early and would look fast.
	cmd := exec.Command(args[1], args[2:]...)
	cmd.Stderr = os.Stderr
	began := time.Now()
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%v: %w", args[1:], err)
	}
	took := time.Since(began)
	busy := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	usage, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	if !ok {
		return errors.New("this system does not report the memory of a process")
	}
	fmt.Printf("%.3f %.3f %.0f\n", took.Seconds(), busy.Seconds(), float64(usage.Maxrss)/1024) // Linux counts in KiB
	return nil
}
