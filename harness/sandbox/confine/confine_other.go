//go:build !linux

package confine

import "os/exec"

// Connections says whether this system keeps confined programs from other addresses.
func Connections() bool { return false }

// Files says whether this system keeps confined programs from writing outside their folders.
func Files() bool { return false }

func start(cmd *exec.Cmd, _ []string) error { return cmd.Start() }

// LimitWrites does nothing, since only Linux has Landlock.
func LimitWrites([]string) error { return nil }
