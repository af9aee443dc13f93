//go:build !linux

package run

import "os"

func syncData(f *os.File) error { return f.Sync() }
