package run

import (
	"os"

	"golang.org/x/sys/unix"
)

// syncData is what PostgreSQL calls at a commit.
func syncData(f *os.File) error { return unix.Fdatasync(int(f.Fd())) }
