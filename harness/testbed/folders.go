package testbed

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// working has the testbeds of this program whose processes may be running.
var working struct {
	sync.Mutex
	beds []*Testbed
}

// dataDirs has the path of each {{data_dir}} of this program. One may lie in the working directory of another testbed.
var dataDirs sync.Map

// workDir is the working directory of the processes.
type workDir struct {
	path   string // absolute
	shared bool   // another testbed has worked there too; guarded by working
}

func (b *Testbed) enterWorkDir() {
	working.Lock()
	defer working.Unlock()
	b.workDir.path, _ = filepath.Abs(b.Target.WorkDir()) // "" if there is no current directory
	for _, other := range working.beds {
		if other.workDir.path == b.workDir.path {
			other.workDir.shared, b.workDir.shared = true, true
		}
	}
	working.beds = append(working.beds, b)
}

func (b *Testbed) leaveWorkDir() {
	working.Lock()
	defer working.Unlock()
	working.beds = slices.DeleteFunc(working.beds, func(other *Testbed) bool { return other == b })
}

// hasOwnFiles reports whether there is a {{data_dir}} that no store under stores uses.
func (b *Testbed) hasOwnFiles() bool {
	for _, s := range b.Target.Stores {
		if strings.Contains(strings.Join(s.Command, " "), "{{data_dir}}") {
			return false
		}
	}
	return b.addresses.DataDir != ""
}

// Folders are those whose files only this testbed's service writes: {{data_dir}} unless a store has it, and what its
// view records. Without a view, that is the working directory, unless another testbed has been open there.
func (b *Testbed) Folders() (folders []capture.Folder) {
	t := b.Target
	if b.hasOwnFiles() {
		var captured []string
		for _, s := range store.Having[store.Embedded](&b.attached) {
			captured = append(captured, s.Files()...)
		}
		name := func(name string) string { return filepath.Join("{{data_dir}}", name) }
		folders = append(folders, capture.Folder{
			Path: b.addresses.DataDir, Writable: b.addresses.DataDir, Name: name, Without: captured,
		})
	}
	if b.view != nil {
		return slices.Concat(folders, b.viewedFolders(), b.ownFolders())
	}
	working.Lock()
	defer working.Unlock()
	// The bundled server, and one in the caller's process, have no folder.
	if len(b.Replicas) == 0 || t.PathArgument() == "" || b.workDir.path == "" || b.workDir.shared {
		return folders
	}
	output, _ := filepath.Abs(b.options.Dir)
	lines, _ := filepath.Abs(InCopy(b, t.LinesPath()))
	if output == b.workDir.path {
		return folders
	}
	return append(folders, capture.Folder{Path: InCopy(b, b.workDir.path), Without: []string{output, lines}})
}

// viewedFolders have what the service has written in its view, except for temporary files and what is read elsewhere.
func (b *Testbed) viewedFolders() (folders []capture.Folder) {
	var without []string
	if a, name, found := b.view.AreaOf(view.Resolved(b.Target.LinesPath())); found && b.Target.Evidence.File.Path != "" {
		without = append(without, filepath.Join(a.Written, name))
	}
	for _, db := range b.databasesInView() {
		for _, suffix := range db.driver.Suffixes {
			without = append(without, db.written+suffix)
		}
	}
	for _, a := range b.view.Areas() {
		if !a.Scratch {
			writable := b.view.Locate(a.Path)
			if writable == a.Path { // the view is not mounted
				writable = ""
			}
			folder := b.folderOf(b.view, a)
			folder.Writable, folder.Without = writable, without
			folders = append(folders, folder)
		}
	}
	return folders
}

func (b *Testbed) folderOf(v *view.View, a view.Area) capture.Folder {
	return capture.Folder{
		Path:   a.Written,
		Name:   func(name string) string { return b.fileName(filepath.Join(a.Path, name)) },
		Origin: func(name string) string { return v.Origin(a, name) },
	}
}

// fileName names a path without links for people: from the working directory if it is near, and from ~ if it can.
func (b *Testbed) fileName(path string) string {
	dir := view.Resolved(InCopy(b, b.workDir.path))
	if name, err := filepath.Rel(dir, path); err == nil && (view.Within(path, view.Repository(dir)) || !strings.HasPrefix(name, "..")) {
		return name
	}
	if name, found := strings.CutPrefix(path, view.Resolved(os.Getenv("HOME"))+"/"); found {
		return "~/" + name
	}
	return path
}

// SharesWorkDir reports whether another testbed has been open in the working directory, so that Folders leaves it out.
func (b *Testbed) SharesWorkDir() bool {
	working.Lock()
	defer working.Unlock()
	return b.view == nil && b.workDir.shared && len(b.Replicas) > 0 && b.Target.PathArgument() != ""
}
