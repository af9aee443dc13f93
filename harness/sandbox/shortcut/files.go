package shortcut

import (
	"bytes"
	"crypto/sha256"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// files are what a launcher has written or removed, by their paths.
type files map[string]file

type file struct {
	exists bool
	sum    [sha256.Size]byte
	isOwn  bool // of the launcher, such as its log
}

func read(v *view.View, path string) (f file, content []byte) {
	path = v.Locate(path)
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() {
		content, err = os.ReadFile(path)
	}
	return file{exists: err == nil, sum: sha256.Sum256(content)}, content
}

// readFiles notes the files of the launcher. It reports false if that has an effect outside the view.
func (p *program) readFiles(v *view.View, launchers []int) bool {
	writes, complete := p.trace.Writes()
	caches := slices.Concat(view.PackageCaches(p.dir), v.PreloadFolders())
	open, marks := openIn(launchers...), marksOf(p.given.text())
	p.files = files{}
	for _, w := range writes {
		_, known := p.files[w.Path]
		if known || w.By == p.actor || slices.ContainsFunc(caches, func(c string) bool { return view.Within(w.Path, c) }) {
			continue
		}
		if !complete || v.LetsThrough(w.Path) {
			return false
		}
		f, content := read(v, w.Path)
		f.isOwn = slices.Contains(open, w.Path) || p.isOfTool(v, w.Path)
		p.files[w.Path] = f
		for _, mark := range marks {
			if !slices.Contains(open, w.Path) && !slices.Contains(p.inFiles, mark) && bytes.Contains(content, []byte(mark)) {
				p.inFiles = append(p.inFiles, mark)
			}
		}
	}
	return complete
}

// isOfTool is true for a hidden place outside the project of which the program is not told.
func (p *program) isOfTool(v *view.View, path string) bool {
	area, _, _ := v.AreaOf(path)
	return !area.Project && strings.Contains(path, "/.") && path != p.path && !strings.Contains(p.made(), path)
}

// areIn reports whether a view has the same files. Another one may have none, or the user's older build.
func (all files) areIn(v *view.View) bool {
	for path, then := range all {
		if then.isOwn {
			continue
		}
		if now, _ := read(v, path); now != then {
			return false
		}
	}
	return true
}

// cover reports whether a write goes to one of the files, or below one of the folders.
func (all files) cover(w seal.Write) bool {
	for path := w.Path; path != filepath.Dir(path); path = filepath.Dir(path) {
		if _, found := all[path]; found {
			return true
		}
	}
	return false
}
