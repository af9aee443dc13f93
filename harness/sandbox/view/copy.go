package view

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// Copy takes the place of a view where there are no namespaces. It is a temporary copy of the service's repository, in
// which its processes run. A nil Copy shows the real files.
//
// The copy of /home/ann/shop is FOLDER/files/home/ann/shop. Each other entry of the folders on that path is a link to
// the real one, so ../shared/config.js can still be read. The home folder is made in the same way, so that a tool can
// create ~/.cache. Only Landlock refuses a write through such a link; see Writable.
type Copy struct {
	folder  *tempdir.Folder
	options CopyOptions
	room    int64 // bytes that may still be copied
}

// CopyOptions describe a copy.
type CopyOptions struct {
	Dir     string   // the working directory of the service
	Through []string // files and folders whose writes are real; those that do not exist are left out
	Without []string // folders that the service does not need, such as that of the results
}

// A file beyond these bounds becomes a link too, so the service can read it and cannot change it.
const (
	largestCopiedFile = 64 << 20
	roomOfACopy       = 4 << 30
	bytesOfAnEntry    = 4 << 10 // what a small file or a folder takes of that room
)

// NewCopy copies a repository. The caller must Remove the copy.
func NewCopy(o CopyOptions) (_ *Copy, err error) {
	c := &Copy{options: o, room: roomOfACopy}
	if c.folder, err = tempdir.New("idemstorm-copy-"); err != nil {
		return nil, err
	}
	if err := errors.Join(os.Mkdir(c.temporary(), 0o700), c.build()); err != nil {
		return nil, errors.Join(fmt.Errorf("copy your project for the test: %w; give TMPDIR more room", err), c.Remove())
	}
	return c, nil
}

func (c *Copy) temporary() string { return filepath.Join(c.folder.Path, "tmp") }

func (c *Copy) placeOf(resolved string) string {
	return filepath.Join(c.folder.Path, "files", resolved)
}

// build copies the working directory first, and then the rest of its repository.
func (c *Copy) build() error {
	dir := Resolved(c.options.Dir)
	repository, home := Repository(dir), Resolved(os.Getenv("HOME"))
	around := foldersUpFrom(dir)
	for _, cache := range append(PackageCaches(dir), filepath.Join(home, "any")) {
		if parent := Resolved(filepath.Dir(cache)); Within(parent, home) && !Within(parent, repository) {
			around = append(around, foldersUpFrom(parent)...)
		}
	}
	for _, folder := range around {
		if err := os.MkdirAll(c.placeOf(folder), 0o700); err != nil {
			return err
		}
	}
	var linked []string // the real files that stay outside the copy
	for _, path := range slices.Concat(c.options.Through, c.options.Without, []string{c.folder.Path, filepath.Join(repository, ".git")}) {
		linked = append(linked, Resolved(path))
	}
	filled := map[string]bool{}
	for _, folder := range around {
		for queue := []string{folder}; len(queue) > 0 && !filled[folder]; queue = queue[1:] {
			more, err := c.fill(queue[0], func(path string) bool { return Within(folder, repository) && !slices.Contains(linked, path) })
			if err != nil {
				return err
			}
			queue = append(queue, more...)
		}
		filled[folder] = true
	}
	return nil
}

// foldersUpFrom returns a folder and those above it.
func foldersUpFrom(dir string) []string {
	if parent := filepath.Dir(dir); parent != dir {
		return append([]string{dir}, foldersUpFrom(parent)...)
	}
	return []string{dir}
}

// fill gives the place of a real folder each entry that it lacks, as a copy or as a link. It returns the folders that
// it has made, which are still empty.
func (c *Copy) fill(dir string, copies func(path string) bool) (made []string, err error) {
	entries, _ := os.ReadDir(dir) // the service cannot list such a folder either
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		to := c.placeOf(path)
		info, gone := e.Info()
		if gone != nil {
			continue
		}
		switch fits := copies(path) && c.room > 0 && info.Size() <= largestCopiedFile; {
		case fits && e.IsDir():
			if err = os.Mkdir(to, info.Mode().Perm()|0o700); err == nil {
				made, c.room = append(made, path), c.room-bytesOfAnEntry
			}
		case fits && e.Type() == fs.ModeSymlink:
			err = c.copyLink(path, to)
		case fits && e.Type().IsRegular():
			err = copyContent(path, to, info)
			c.room -= max(info.Size(), bytesOfAnEntry)
		default:
			err = os.Symlink(path, to)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) { // a folder on the way to the working directory exists
			return nil, err
		}
	}
	return made, nil
}

// copyLink makes a link that leads into the copy where the real one leads into the repository.
func (c *Copy) copyLink(path, to string) error {
	target, err := os.Readlink(path)
	if err != nil {
		return err
	}
	if filepath.IsAbs(target) {
		target = c.Locate(target)
	}
	return os.Symlink(target, to)
}

// copyContent keeps the time of a file, by which build tools decide what to compile.
func copyContent(path, to string, info fs.FileInfo) error {
	in, err := os.Open(path)
	if err != nil {
		return os.Symlink(path, to) // the service gets the same error
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close(), os.Chtimes(to, time.Time{}, info.ModTime()))
}

// Locate returns where this program reads a file as the service sees it.
func (c *Copy) Locate(path string) string {
	if c == nil || !Within(Resolved(path), Repository(Resolved(c.options.Dir))) || Within(Resolved(path), Resolved(c.folder.Path)) {
		return path
	}
	return c.placeOf(Resolved(path))
}

// devices hold no file of the user, and programs write to them.
var devices = []string{"/dev/tty", "/dev/ptmx", "/dev/pts", "/dev/full", "/dev/random", "/dev/urandom", "/dev/shm"}

// Writable lists where the processes may write: the copy, what passes through it, and some further paths of the test.
// It leaves out each path that does not exist, or that holds the real working directory.
func (c *Copy) Writable(more ...string) []string {
	all := slices.Concat([]string{c.folder.Path}, c.options.Through, PackageCaches(c.options.Dir), devices, more)
	return slices.DeleteFunc(all, func(path string) bool {
		_, err := os.Stat(path)
		return err != nil || Within(Resolved(c.options.Dir), Resolved(path))
	})
}

// Enter makes a command run in the copy, with a home folder and a temporary folder there.
func (c *Copy) Enter(cmd *exec.Cmd) {
	if c == nil {
		return
	}
	if cmd.Dir = c.Locate(cmd.Dir); filepath.IsAbs(cmd.Path) {
		cmd.Path = filepath.Join(c.Locate(filepath.Dir(cmd.Path)), filepath.Base(cmd.Path)) // the program may be a link
	}
	env, home := cmd.Environ(), os.Getenv("HOME")
	if modules := filepath.Join(home, "go", "pkg", "mod"); os.Getenv("GOPATH") == "" && isFolder(modules) {
		env = slices.Insert(env, 0, "GOMODCACHE="+modules) // under another path, Go would compile each module again
	}
	// Java ignores TMPDIR.
	java := "JDK_JAVA_OPTIONS=" + os.Getenv("JDK_JAVA_OPTIONS") + " -Djava.io.tmpdir=" + c.temporary()
	cmd.Env = append(env, "PWD="+cmd.Dir, "HOME="+c.placeOf(Resolved(home)), "TMPDIR="+c.temporary(), java)
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// Remove discards the copy. Call it when the processes have ended.
func (c *Copy) Remove() error {
	if c == nil {
		return nil
	}
	return c.folder.Remove()
}
