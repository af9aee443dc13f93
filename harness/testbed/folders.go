package testbed

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/change/capture"
	"github.com/idemstorm/idemstorm/harness/internal/store"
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

// Folders are those whose files only this testbed's service writes: {{data_dir}} unless a store has it, and the working
// directory unless another testbed has been open there. A file does not show which process wrote it.
func (b *Testbed) Folders() (folders []capture.Folder) {
	t := b.Target
	if b.hasOwnFiles() {
		var captured []string
		for _, s := range store.Having[store.Embedded](&b.attached) {
			captured = append(captured, s.Files()...)
		}
		folders = append(folders, capture.Folder{Path: b.addresses.DataDir, Prefix: "{{data_dir}}", Without: captured})
	}
	working.Lock()
	defer working.Unlock()
	// The bundled server, and one in the caller's process, have no folder.
	if len(b.Replicas) == 0 || t.PathArgument() == "" || b.workDir.path == "" || b.workDir.shared {
		return folders
	}
	output, _ := filepath.Abs(b.options.Dir)
	lines, _ := filepath.Abs(t.LinesPath())
	if output == b.workDir.path {
		return folders
	}
	return append(folders, capture.Folder{Path: b.workDir.path, Without: []string{output, lines}})
}

// SharesWorkDir reports whether another testbed has been open in the working directory, so that Folders leaves it out.
func (b *Testbed) SharesWorkDir() bool {
	working.Lock()
	defer working.Unlock()
	return b.workDir.shared && len(b.Replicas) > 0 && b.Target.PathArgument() != ""
}
