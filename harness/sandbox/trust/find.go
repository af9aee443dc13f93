package trust

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// The bounds of a search.
const (
	projectDepth = 10      // vendor/bundle/ruby/3.3.0/gems/NAME/lib/data/FILE, in a folder of the project
	packageDepth = 5       // NAME/lib/NAME/data/FILE
	mostEntries  = 200_000 // below one folder
	largestFile  = 4 << 20 // bytes
)

// packageFolders are where runtimes install libraries, below the folder that has their bin.
var packageFolders = []string{
	"lib*/python*/*-packages", "lib*/ruby/gems/*/gems", "lib*/ruby/vendor_ruby", "share/rubygems-integration/*/gems",
	"share/gems/gems", "share/gem/ruby/*/gems", "share/php", "ssl", "lib/security", "jre/lib/security",
}

// candidates are the files that may hold authorities, each once, and without links.
func (s Service) candidates() (paths []string) {
	found := slices.Concat(systemBundles, search(s.Dir, projectDepth))
	found = append(found, filepath.Join(s.Getenv("HOME"), ".postgresql", "root.crt"))
	for _, name := range slices.Concat(bundleVariables, extraVariables, []string{"AWS_CA_BUNDLE", "NIX_SSL_CERT_FILE", "PGSSLROOTCERT"}) {
		if path := s.Getenv(name); path != "" {
			found = append(found, s.absolute(path))
		}
	}
	for _, path := range s.Named {
		found = append(append(found, path), search(path, projectDepth)...)
	}
	for _, folder := range resolved(s.libraries()) {
		found = append(found, search(folder, packageDepth)...)
	}
	return slices.DeleteFunc(resolved(found), func(path string) bool {
		info, err := os.Stat(path)
		return err != nil || !info.Mode().IsRegular() || info.Size() > largestFile
	})
}

func (s Service) absolute(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(s.Dir, path)
}

// libraries are the folders outside the project from which its runtimes may load libraries.
func (s Service) libraries() (folders []string) {
	for _, prefix := range resolved(s.prefixes()) {
		for _, pattern := range packageFolders {
			folders = append(folders, glob(prefix, pattern)...)
		}
	}
	folders = slices.Concat(folders, glob("/var/lib", "gems/*/gems"), glob(s.Getenv("HOME"), ".gem/ruby/*/gems"))
	for _, name := range []string{"PYTHONPATH", "RUBYLIB", "GEM_HOME", "GEM_PATH", "BUNDLE_PATH"} {
		for _, folder := range filepath.SplitList(s.Getenv(name)) {
			folder = s.absolute(folder)
			folders = slices.Concat(folders, []string{folder}, glob(folder, "gems"), glob(folder, "ruby/*/gems"))
		}
	}
	return folders
}

// prefixes are the folders into which runtimes may be installed: those above the programs that the service can start.
func (s Service) prefixes() []string {
	home, project := s.Getenv("HOME"), filepath.Base(s.Dir)
	prefixes := slices.Concat(
		[]string{s.Getenv("VIRTUAL_ENV"), s.Getenv("CONDA_PREFIX"), s.Getenv("JAVA_HOME"), filepath.Join(home, ".local")},
		glob(home, ".cache/pypoetry/virtualenvs/"+project+"-*"), glob(home, ".local/share/virtualenvs/"+project+"-*"),
	)
	bins := filepath.SplitList(s.Getenv("PATH"))
	for _, program := range append([]string{"java"}, s.Programs...) {
		if strings.ContainsRune(program, filepath.Separator) {
			program = s.absolute(program)
		}
		if path, err := exec.LookPath(program); err == nil {
			for _, path := range append(resolved([]string{path}), path) { // the program of a virtualenv is a link
				bins = append(bins, filepath.Dir(path))
			}
		}
	}
	for _, bin := range bins {
		prefix := filepath.Dir(s.absolute(bin))
		if prefixes = append(prefixes, prefix); filepath.Base(bin) == "shims" { // of a version manager
			prefixes = slices.Concat(prefixes, glob(prefix, "versions/*"), glob(prefix, "installs/*/*"))
		}
	}
	return prefixes
}

func glob(folder, pattern string) []string {
	paths, _ := filepath.Glob(filepath.Join(folder, pattern)) // a folder with a bad pattern in its name has no match
	return paths
}

// resolved returns the paths that exist, each once, and without links.
func resolved(paths []string) (out []string) {
	for _, path := range paths {
		if path, err := filepath.EvalSymlinks(path); err == nil && filepath.IsAbs(path) {
			out = append(out, path)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// search lists the files below a folder whose names are those of certificates, the nearest first. It leaves out
// node_modules: Node.js has a variable, and npm could not replace a package that has a covered file.
func search(folder string, depth int) (paths []string) {
	entries := 0
	for level := []string{folder}; depth > 0 && len(level) > 0; depth-- {
		var next []string
		for _, dir := range level {
			list, _ := os.ReadDir(dir) // what cannot be read has no files
			for _, e := range list {
				switch name := e.Name(); {
				case e.IsDir() && name != "node_modules" && name != ".git" && name != "__pycache__":
					next = append(next, filepath.Join(dir, name))
				case !e.IsDir() && isCertificateName(name):
					paths = append(paths, filepath.Join(dir, name))
				}
			}
			if entries += len(list); entries > mostEntries {
				return paths
			}
		}
		level = next
	}
	return paths
}

func isCertificateName(name string) bool {
	return slices.Contains([]string{".pem", ".crt", ".cer", ".ca-bundle"}, filepath.Ext(name)) || strings.HasPrefix(name, "cacert")
}
