package view

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// move is a call that renames a file or makes a hard link. The kernel does neither from one mount to another, and an
// overlay renames no folder of a lower layer. Where the real files would allow the call, this program makes a copy.
type move struct {
	view     *View
	from, to *entry
	isLink   bool
	flags    uint

	originals []original // the first of the files that were copied
}

// needsHelp is false if the kernel gives the same result as on the real files, or an error that has been noted.
func (m *move) needsHelp() bool {
	crosses := m.from.mount() != m.to.mount()
	switch {
	case crosses && mountOf(filepath.Dir(m.from.path)) != mountOf(filepath.Dir(m.to.path)):
		return false
	case m.isLink && (m.to.exists() || !m.from.exists() || m.from.is(unix.S_IFDIR)):
		return false
	case !m.from.exists():
		return crosses
	case m.view.refusesName(m.to), !m.isLink && m.view.refusesName(m.from):
		return false
	}
	return crosses || m.from.is(unix.S_IFDIR) || m.from.stat.Mnt_id != m.from.mount() || os.Geteuid() != 0 && isForeign(m.from.handle())
}

// make returns the result of the call.
func (m *move) make() unix.Errno {
	m.view.moving.Lock()
	defer m.view.moving.Unlock()
	var err error
	if m.isLink {
		err, m.flags = unix.Link(m.from.handle(), m.to.handle()), unix.RENAME_NOREPLACE
	} else {
		err = m.rename(m.from.handle())
	}
	if err == unix.EXDEV || err == unix.EOVERFLOW {
		err = m.makeByCopy()
	}
	errno, _ := errors.AsType[unix.Errno](err)
	return errno
}

func (m *move) rename(from string) error {
	return unix.Renameat2(unix.AT_FDCWD, from, unix.AT_FDCWD, m.to.handle(), m.flags)
}

func (m *move) makeByCopy() (err error) {
	switch {
	case !exists(m.from.handle()):
		return unix.ENOENT
	case !isWritable(m.to.folderHandle()), !m.isLink && !isWritable(m.from.folderHandle()):
		return unix.EACCES
	case m.flags&^unix.RENAME_NOREPLACE != 0:
		return m.giveUp(errors.New("the two cannot be exchanged there"))
	}
	draft := m.draftFolder() + "/.idemstorm-" + rand.Text()
	defer os.RemoveAll(draft)
	defer func() {
		for _, o := range m.originals {
			if err == nil {
				m.view.errors.watch(o)
			} else {
				_ = o.file.Close() // nothing was written
			}
		}
	}()
	if err := m.copy(m.from.handle(), draft); err != nil && !exists(m.from.handle()) {
		return unix.ENOENT
	} else if err != nil {
		return m.giveUp(err)
	}
	if err := m.rename(draft); err != nil || m.isLink {
		return err
	}
	if err := os.RemoveAll(m.from.handle()); err != nil {
		return m.giveUp(err)
	}
	return nil
}

// giveUp does not return EXDEV: mv would then copy a folder, and remove the real files that pass through below it.
func (m *move) giveUp(why error) error {
	m.view.noteError("move "+m.from.path+" to "+m.to.path, cmp.Or(errors.Unwrap(why), why).Error(), "/")
	return unix.EBUSY
}

// draftFolder is the top of the destination's area if possible, so that a worker which lists the destination finds no
// unfinished file.
func (m *move) draftFolder() string {
	if _, name, found := m.view.AreaOf(m.to.path); found {
		if top := m.to.folderHandle() + strings.Repeat("/..", strings.Count(name, "/")); mountOf(top) == m.to.mount() {
			return top
		}
	}
	return m.to.folderHandle()
}

// copy makes hard links where it can, so that open files stay the same files.
func (m *move) copy(from, to string) error {
	info, err := os.Lstat(from)
	switch {
	case err != nil:
		return err
	case !m.isLink && mountOf(from) != m.from.mount():
		return errors.New("it contains a mount point there")
	case info.IsDir():
		return m.copyFolder(from, to, info)
	case unix.Link(from, to) == nil:
		return nil
	case info.Mode().IsRegular():
		if len(m.originals) < mostOriginals {
			file, err := os.Open(from)
			if err != nil {
				return err
			}
			m.originals = append(m.originals, original{file, info, m.to.path})
		}
	case info.Mode().Type() != fs.ModeSymlink:
		return errors.New("a socket, a pipe or a device cannot be copied")
	}
	return merger{}.mergeFile(from, to, info)
}

func (m *move) copyFolder(from, to string, info fs.FileInfo) error {
	entries, err := os.ReadDir(from)
	if err == nil {
		err = os.Mkdir(to, 0o700)
	}
	for _, e := range entries {
		if err == nil {
			err = m.copy(from+"/"+e.Name(), to+"/"+e.Name())
		}
	}
	return cmp.Or(err, copyAttributes(info, to))
}
