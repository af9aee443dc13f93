//go:build !linux

package process

import "os/exec"

// StartLimited is cmd.Start. Only Linux has limits that a thread hands down.
func StartLimited(cmd *exec.Cmd, _ func() error) error { return cmd.Start() }
