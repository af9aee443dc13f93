package stacks

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

const (
	largestFile = 2 << 20
	longestLine = 1000 // a longer line is minified code
)

// Project reads the source files below one folder, and no others.
type Project struct {
	root string // without links

	mu    sync.Mutex
	files map[string][]string // their lines; nil for a file that is not the project's
}

// NewProject returns the project of a service that runs in workDir. Its root is the folder of the target file if that
// contains workDir.
func NewProject(workDir, targetDir string) *Project {
	root := resolved(workDir)
	if below(resolved(targetDir), root) != "" {
		root = resolved(targetDir)
	}
	return &Project{root: root, files: map[string][]string{}}
}

// resolved is the absolute path without links; "" if the file does not exist.
func resolved(path string) string {
	path, _ = filepath.Abs(path)
	path, _ = filepath.EvalSymlinks(path)
	return path
}

// below is the way from a folder to a path; "" if the path is outside.
func below(folder, path string) string {
	inside, err := filepath.Rel(folder, path)
	if err != nil || folder == "" || !filepath.IsLocal(inside) {
		return ""
	}
	return filepath.ToSlash(inside)
}

// generated is the mark of tools such as sqlc. The user changes the caller of such code.
var generated = regexp.MustCompile(`(?m)^(//|#) Code generated .* DO NOT EDIT\.`)

func (p *Project) lines(file string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	lines, known := p.files[file]
	if known || !filepath.IsAbs(file) {
		return lines
	}
	path := resolved(file)
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() && below(p.root, path) != "" {
		text, err := textfile.Read(path, largestFile)
		if err == nil && !generated.Match(text) {
			lines = strings.Split(string(text), "\n")
		}
	}
	p.files[file] = lines
	return lines
}

func (p *Project) has(f Frame) bool {
	lines := p.lines(f.File)
	return f.Line >= 1 && f.Line <= len(lines) && len(lines[f.Line-1]) <= longestLine
}

// Source describes the innermost frame of a stack; nil if the project does not have it.
func (p *Project) Source(frames []Frame) *schedule.Source {
	if len(frames) == 0 || !p.has(frames[0]) {
		return nil
	}
	f := frames[0]
	s := &schedule.Source{File: p.name(f.File)}
	s.Line, s.Text = excerpt(p.lines(f.File), f.Line)
	if len(frames) > 1 {
		s.Caller = fmt.Sprintf("%s:%d", p.name(frames[1].File), frames[1].Line)
	}
	return s
}

// name is the path of a file from the working directory of the user, or else from the root.
func (p *Project) name(file string) string {
	if inside := below(resolved("."), resolved(file)); inside != "" {
		return inside
	}
	return below(p.root, resolved(file))
}
