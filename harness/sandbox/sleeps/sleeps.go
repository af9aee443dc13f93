// Package sleeps gives Node and Python a preload that logs the long sleeps of a project, and can shorten or fire them while
// the process runs. Package operation decides which ones, and when.
package sleeps

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

//go:embed preload/*.cjs preload/python/sitecustomize.py
var files embed.FS

// The files through which the preloads and the test talk.
const (
	logFile   = "log"
	shortFile = "short"
	holdFile  = "hold" // exists while schedulers must wait
	fireFile  = "fire" // each new line lists the sites whose timers are to fire
)

// Preloads are those of one testbed. A nil value logs nothing and shortens nothing.
type Preloads struct {
	folder *tempdir.Folder

	mu    sync.Mutex
	short string // the content of shortFile
	holds bool   // holdFile exists

	quick    []string // see Quicken
	endQuick func()
}

// Write puts the preloads into a temporary folder. The caller must Close them.
func Write() (*Preloads, error) {
	folder, err := tempdir.Plain("idemstorm-sleeps-")
	if err != nil {
		return nil, err
	}
	p := &Preloads{folder: folder}
	content, _ := fs.Sub(files, "preload") // the name is valid
	err = errors.Join(
		os.CopyFS(folder.Path, content),
		os.WriteFile(p.path(logFile), nil, 0o600),
		os.WriteFile(p.path(shortFile), nil, 0o600),
		os.WriteFile(p.path(fireFile), nil, 0o600),
		// Node does not start without its preload, and a start command may change the user.
		os.Chmod(folder.Path, 0o711),
		os.Chmod(p.path(nodeFile), 0o644),
		os.Chmod(p.path("schedulers.cjs"), 0o644),
	)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("write the preloads for Node and Python: %w", err), p.Close())
	}
	return p, nil
}

// Dir is the folder, which the processes must be able to write.
func (p *Preloads) Dir() string { return p.folder.Path }

func (p *Preloads) path(name string) string { return filepath.Join(p.folder.Path, name) }

// Close removes the folder.
func (p *Preloads) Close() error {
	if p == nil {
		return nil
	}
	p.Quicken(nil)
	return p.folder.Remove()
}

// Shorten makes the sleeps at some sites short from now on, and gives all others their real time.
func (p *Preloads) Shorten(sites []string) error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	short := strings.Join(sites, "\n")
	if short == p.short {
		return nil
	}
	next := p.path(shortFile + ".next")
	err := os.WriteFile(next, []byte(short), 0o600)
	if err == nil {
		err = os.Rename(next, p.path(shortFile))
	}
	if err != nil {
		return fmt.Errorf("set the speed of the service's sleeps: %w", err)
	}
	p.short = short
	return nil
}
