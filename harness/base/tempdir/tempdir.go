// Package tempdir makes temporary folders that are removed when the program ends, even if it is killed.
//
// Commands store runs there that the user did not ask to keep.
package tempdir

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// guardScript waits until its input ends, as it does when the program ends, and removes the folder. One line of input tells it to keep the folder.
const guardScript = `read -r word || rm -rf "$1" 2>/dev/null || { chmod -R u+rwx "$1"; rm -rf "$1"; }`

// Folder is one temporary folder.
type Folder struct {
	Path  string // absolute
	guard *exec.Cmd
	input io.WriteCloser
}

// New makes a folder in the system's temporary folder, and starts a shell that removes it when the program ends.
// A prefix that is an absolute path names another folder for it.
func New(prefix string) (*Folder, error) {
	path, err := os.MkdirTemp(filepath.Split(prefix))
	if err != nil {
		return nil, fmt.Errorf("make a temporary folder: %w", err)
	}
	f := &Folder{Path: path}
	if f.Path, err = filepath.Abs(path); err == nil {
		f.guard = exec.Command("/bin/sh", "-c", guardScript, "sh", f.Path)
		f.guard.Dir = "/"
		f.guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not end it
		f.input, err = f.guard.StdinPipe()
	}
	if err == nil {
		err = f.guard.Start()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("watch over the temporary folder %s: %w", path, err), os.RemoveAll(path))
	}
	return f, nil
}

// Plain is New for a folder whose path must need no quotes, as in NODE_OPTIONS.
func Plain(prefix string) (*Folder, error) {
	if strings.ContainsAny(os.TempDir(), ` "\`) {
		prefix = filepath.Join("/tmp", prefix)
	}
	return New(prefix)
}

// Remove removes the folder and all in it, and returns when the shell has ended.
func (f *Folder) Remove() error {
	_ = f.input.Close()
	_ = f.guard.Wait() // if the shell was killed, the next line removes the folder
	return os.RemoveAll(f.Path)
}

// Keep keeps the folder after the end of the program.
func (f *Folder) Keep() error {
	_, err := io.WriteString(f.input, "keep\n")
	err = errors.Join(err, f.input.Close())
	_ = f.guard.Wait()
	return err
}
