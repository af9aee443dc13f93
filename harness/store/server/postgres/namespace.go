package postgres

import "os/exec"

// namespace is a mount namespace. Only the processes that are started in it see its mounts. The mounts are gone when these processes have
// ended and the namespace is closed, also after SIGKILL.
type namespace interface {
	// do runs f where it can use the files in the namespace, and waits for it.
	do(f func() error) error
	// accessPath is the path by which f reaches a file in the namespace.
	accessPath(path string) string
	// mount mounts an empty file system in memory of size bytes for the account. It is called in do.
	mount(path string, size int64, account *account) error
	// start starts cmd in the namespace.
	start(cmd *exec.Cmd) (*process, error)
	close()
}
