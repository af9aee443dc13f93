//go:build !linux

package cases

import "syscall"

func ownSession() *syscall.SysProcAttr { return nil }
