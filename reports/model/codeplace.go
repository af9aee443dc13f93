package model

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/reports/cause"
)

// at moves an alert from the target file to the first place in the code that is a file of the repository. A
// service names its files absolutely, or from its own directory, where the target file usually is.
func (a Alert) at(places []cause.Location) Alert {
	here, _ := os.Getwd() // without it, no absolute path is found
	for _, p := range places {
		absolute, _ := filepath.Rel(here, p.File)
		for _, file := range []string{absolute, filepath.Join(filepath.Dir(a.File), p.File), strings.TrimPrefix(p.File, "/")} {
			if filepath.IsAbs(file) {
				file, _ = filepath.Rel(here, file)
			}
			if isOwnFile(file) {
				a.File, a.Line = filepath.ToSlash(filepath.Clean(file)), p.Line
				return a
			}
		}
	}
	return a
}

// isOwnFile is false for the file of a runtime, even if that has a repository of its own.
func isOwnFile(file string) bool {
	_, found := pathBelow(file, repositoryOf(resolved(".")), workspace(), resolved("."))
	return found
}

// Path is the file of the alert as a CI server finds it: from the top of the repository, and with slashes. The name of
// a file that is not there stays as it is.
func (a Alert) Path() string {
	here := resolved(".")
	// The repository of the working directory comes first, since that of the file may be a submodule.
	tops := []string{repositoryOf(here), repositoryOf(resolved(filepath.Dir(a.File))), workspace(), here}
	if path, found := pathBelow(a.File, tops...); found {
		return filepath.ToSlash(path)
	}
	return a.File
}

// pathBelow names an existing file from the first of some folders that holds it. "" holds nothing.
func pathBelow(file string, tops ...string) (path string, found bool) {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return "", false
	}
	folder := resolved(filepath.Dir(file))
	for _, top := range tops {
		if below, err := filepath.Rel(top, folder); err == nil && top != "" && filepath.IsLocal(below) {
			return filepath.Join(below, filepath.Base(file)), true
		}
	}
	return "", false
}

// repositoryOf is the top of the repository that holds a folder; "" for none.
func repositoryOf(dir string) string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return ""
}

// workspace is the folder of a job of GitHub, which a runner without git fills with plain files; "" for none.
func workspace() string {
	if dir := os.Getenv("GITHUB_WORKSPACE"); dir != "" {
		return resolved(dir)
	}
	return ""
}

// resolved is the absolute path of a folder, without links; "" if it does not exist.
func resolved(dir string) string {
	if !filepath.IsAbs(dir) {
		here, _ := os.Getwd()
		dir = here + string(filepath.Separator) + dir // Join would remove .. before a link is followed
	}
	dir, _ = filepath.EvalSymlinks(dir)
	return dir
}
