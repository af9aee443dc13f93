// Package apiguard compares the exported Go names of this module with those of a release. Only its tests use it.
//
// A release is saved as declarations without bodies, so the comparison needs neither its source nor the Git history.
package apiguard

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/tools/txtar"
)

// API is the packages that other modules can import.
type API struct {
	Paths []string
	types.Importer
}

// Compile returns the API of the module in dir.
func Compile(dir string) (API, error) {
	listed, err := goList(dir, "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...")
	if err != nil {
		return API{}, err
	}
	var paths []string
	for path := range strings.FieldsSeq(listed) {
		if !strings.Contains(path, "/internal/") {
			paths = append(paths, path)
		}
	}
	listed, err = goList(dir, append([]string{"-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}, paths...)...)
	if err != nil {
		return API{}, err
	}
	compiled := map[string]string{}
	for line := range strings.Lines(listed) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		compiled[path] = file
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(compiled[path]) }
	return API{paths, importer.ForCompiler(token.NewFileSet(), "gc", open)}, nil
}

func goList(dir string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go list: %w: %s", err, &stderr)
	}
	return string(out), nil
}

// Parse reads what Describe wrote. Packages of other modules come from others.
func Parse(description []byte, others types.Importer) API {
	d := &described{source: map[string][]byte{}, checked: map[string]*types.Package{}, others: others}
	api := API{Importer: d}
	for _, file := range txtar.Parse(description).Files {
		api.Paths, d.source[file.Name] = append(api.Paths, file.Name), file.Data
	}
	return api
}

type described struct {
	source  map[string][]byte
	checked map[string]*types.Package
	others  types.Importer
}

// Import implements types.Importer.
func (d *described) Import(path string) (*types.Package, error) {
	if d.source[path] == nil {
		return d.others.Import(path)
	}
	if p := d.checked[path]; p != nil {
		return p, nil
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, path, d.source[path], 0)
	if err != nil {
		return nil, err
	}
	config := types.Config{Importer: d, IgnoreFuncBodies: true}
	p, err := config.Check(path, positions, []*ast.File{file}, nil)
	if err != nil {
		return nil, err
	}
	d.checked[path] = p
	return p, nil
}
