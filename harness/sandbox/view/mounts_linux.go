package view

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/userns"
)

// holderKind has the rights with which an overlay copies files.
var holderKind = userns.Kind{Name: "idemstorm-view", Rights: []uintptr{
	unix.CAP_SYS_ADMIN, unix.CAP_DAC_OVERRIDE, unix.CAP_DAC_READ_SEARCH, unix.CAP_FOWNER, unix.CAP_CHOWN, unix.CAP_FSETID,
}}

func init() { userns.Serve(holderKind, plan.mount, copyTree) }

// plan is what the holder mounts.
type plan struct {
	Overlays []overlay // the outer ones first
	Through  []string  // the same
	Durable  bool
}

type overlay struct {
	Path   string
	Lower  []string // the upper ones first
	Upper  string
	Work   string
	Bound  []string // names in it that show the real file or folder, read-only
	Needed bool     // otherwise the folder stays read-only if the mount fails
}

// mounts are those of one view.
type mounts struct {
	holder  *userns.Holder
	through []string
}

// openMounts mounts the view. The caller holds mu.
func (v *View) openMounts() (*mounts, error) {
	p := plan{Durable: v.options.Durable}
	for _, path := range v.options.Through {
		p.Through = append(p.Through, Resolved(path))
	}
	slices.Sort(p.Through)
	for _, a := range v.areas {
		o, err := v.overlayOf(a)
		if err != nil {
			return nil, fmt.Errorf("prepare a view of %s: %w", a.Path, err)
		}
		p.Overlays = append(p.Overlays, o)
	}
	holder, err := userns.Start(holderKind, p)
	if err != nil {
		return nil, err
	}
	m := &mounts{holder, p.Through}
	tree, err := m.tree() // it fails if the plan has failed
	if err != nil {
		m.close()
		return nil, err
	}
	return m, tree.Close()
}

func (v *View) overlayOf(a Area) (overlay, error) {
	o := overlay{Path: a.Path, Lower: []string{a.Path}, Upper: a.Written, Work: a.Written + ".work"}
	o.Needed = a.Project && Within(Resolved(v.options.Dir), a.Path)
	err := errors.Join(os.MkdirAll(o.Upper, 0o700), os.Mkdir(o.Work, 0o700))
	switch layer := (&standIn{real: a.Path, path: a.Written + ".stand-in"}); {
	case err != nil:
	case a.rebuilt:
		o.Lower = []string{layer.path}
		o.Bound, err = layer.rebuild()
	case a.Project && os.Geteuid() != 0:
		if err = layer.adoptForeign(); exists(layer.path) {
			o.Lower = []string{layer.path, a.Path}
		}
	}
	if err != nil {
		return o, err
	}
	if kept := filepath.Join(v.inherited, a.name()); v.inherited != "" && exists(kept) {
		if !Within(kept, a.Path) {
			o.Lower = slices.Insert(o.Lower, 0, kept)
		} else if !v.isFork { // one lower layer may not lie inside another. A fork has got these files from its origin
			if err := (merger{}).merge(kept, o.Upper); err != nil {
				return o, err
			}
		}
	}
	if info, err := os.Stat(a.Path); err == nil { // the top of an overlay looks like its upper folder
		return o, copyAttributes(info, o.Upper)
	}
	return o, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func (m *mounts) tree() (*os.File, error) {
	fds, err := m.holder.Ask([]byte{0}, 1)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fds[0]), "view"), nil
}

func (m *mounts) enter(cmd *exec.Cmd) error { return m.holder.Enter(cmd) }
func (m *mounts) locate(path string) string { return m.holder.Root() + m.holder.Resolve(path) }
func (m *mounts) close()                    { m.holder.Close() }

// The rest runs in the holder. The mounts of a new user namespace pass nothing back to the machine.

func copyTree([]byte) ([]int, error) {
	fd, err := cloneMount("/")
	if err != nil {
		return nil, fmt.Errorf("copy the mounts of the view: %w", err)
	}
	return []int{fd}, nil
}

func cloneMount(path string) (int, error) {
	return unix.OpenTree(unix.AT_FDCWD, path, unix.OPEN_TREE_CLONE|unix.AT_RECURSIVE)
}

func (p plan) mount() error {
	// What the user mounts during the test must not appear in the view, where it could be written.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("a user namespace may not mount here (%w)", err)
	}
	// All real paths are opened before the first overlay hides one.
	var options []string
	for _, o := range p.Overlays {
		options = append(options, o.options(p.Durable))
	}
	through := map[string]int{}
	for _, path := range p.Through {
		if fd, err := cloneMount(path); err == nil {
			defer unix.Close(fd)
			through[path] = fd
		}
	}
	writable := []string{"/proc"}
	for i, o := range p.Overlays {
		if err := o.mount(options[i]); err == nil {
			writable = append(writable, o.Path)
		} else if o.Needed {
			return fmt.Errorf("this system allows no overlay mount of %s (%w)", o.Path, err)
		}
	}
	err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY})
	for _, path := range writable {
		failed := unix.MountSetattr(unix.AT_FDCWD, path, 0, &unix.MountAttr{Attr_clr: unix.MOUNT_ATTR_RDONLY})
		if failed != unix.ENOENT && failed != unix.EINVAL { // otherwise the folder was removed meanwhile, with its mount
			err = errors.Join(err, failed)
		}
	}
	if err != nil {
		return fmt.Errorf("this system allows no read-only mounts (%w)", err)
	}
	for _, path := range p.Through {
		if fd, found := through[path]; found {
			delete(through, path)
			if err := unix.MoveMount(fd, "", unix.AT_FDCWD, path, unix.MOVE_MOUNT_F_EMPTY_PATH); err != nil {
				return fmt.Errorf("let %s through the view: %w", path, err)
			}
		}
	}
	return nil
}

func (o overlay) mount(options string) error {
	hidden, err := unix.Open(o.Path, unix.O_PATH, 0)
	if err != nil {
		return err
	}
	defer unix.Close(hidden)
	if err := unix.Mount("overlay", o.Path, "overlay", 0, options); err != nil {
		return err
	}
	for _, name := range o.Bound { // one that cannot be mounted has been removed, or cannot be read anyway
		_ = unix.Mount(fmt.Sprint("/proc/self/fd/", hidden, "/", name), filepath.Join(o.Path, name), "", unix.MS_BIND|unix.MS_REC, "")
	}
	return nil
}

// options name the folders by descriptors, which stay valid below other mounts and need no escapes.
func (o overlay) options(durable bool) string {
	named := func(path string) string {
		fd, _ := unix.Open(path, unix.O_PATH|unix.O_DIRECTORY, 0) // then the mount fails
		return fmt.Sprint("/proc/self/fd/", fd)
	}
	text := "userxattr,upperdir=" + named(o.Upper) + ",workdir=" + named(o.Work) + ",lowerdir=" + named(o.Lower[0])
	for _, lower := range o.Lower[1:] {
		text += ":" + named(lower)
	}
	if !durable { // it also spares the end of the view a sync of the whole disk
		text += ",volatile"
	}
	return text
}
