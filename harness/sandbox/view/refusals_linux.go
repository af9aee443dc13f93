package view

import (
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// refusesContent reports whether only the view keeps the service from changing a file, and notes that.
func (v *View) refusesContent(e *entry) bool {
	why := v.whyUnwritable(e.path, e.handle())
	if why != "" {
		v.noteError("write "+e.path, why, filepath.Dir(e.path))
	}
	return why != ""
}

// refusesName is refusesContent for creating, replacing or removing a file.
func (v *View) refusesName(e *entry) bool {
	folder := filepath.Dir(e.path)
	if why := v.whyUnwritable(folder, e.folderHandle()); why != "" {
		v.noteError("write "+e.path, why, folder)
		return true
	}
	if e.exists() && e.stat.Mnt_id != e.mount() && mountOf(e.path) == mountOf(folder) && isWritable(folder) {
		v.noteError("remove or replace "+e.path, "it is a mount point there", folder)
		return true
	}
	return false
}

// whyUnwritable says why a file or folder can be written on this machine and not in the view; "" if that is not so.
func (v *View) whyUnwritable(path, handle string) string {
	if unix.Access(handle, unix.W_OK) == unix.EROFS && isWritable(path) {
		return path + " is read-only there"
	}
	m, _ := v.state()
	a, _, found := v.AreaOf(path)
	if os.Geteuid() == 0 || m == nil || !found || slices.ContainsFunc(m.through, func(top string) bool { return Within(path, top) }) {
		return ""
	}
	for at := path; at != a.Path; at = filepath.Dir(at) {
		if isForeign(at) && isForeign(m.holder.Root()+at) && isWritable(path) {
			return at + " belongs to another user or group"
		}
	}
	return ""
}
