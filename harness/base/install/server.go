// Package install finds the servers of the stores, and gets the missing ones with what this machine has: conda, apt or
// Homebrew. Each of these reads its own settings to find its packages.
package install

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// Server says where the server of a store may be, and which packages hold it.
type Server struct {
	Title    string
	Programs []string // any one of them is the server
	// VersionFlag makes the program print its version and end. Without it the program is never asked: it might start.
	VersionFlag string

	// Locate returns the path of the program on this machine, or "". nil searches the PATH.
	Locate func() string
	Cache  string // takes what is fetched; "" is conda.CacheDir

	// A package manager that has no package of it gets no name. Spaces separate several; the first is the server.
	Conda, Brew string
	Debian      []string
	// Unpacked lists the programs of the Debian packages that work in any folder. Without any, the packages need root.
	Unpacked []Unpacked

	// A server may leave out all that follows. It then has one version for all projects.

	Forks     []string           // other products that take its place, as their versions name them
	MajorOnly bool               // a second number brings only fixes
	Images    map[string]Version // without a number, by the name of a container's image
	// Packages names those that come nearest to a version. Both are "" for one that is not supported.
	Packages func(Version) (conda, brew string)

	isVersion bool // see Packaged
}

// Unpacked are programs of a Debian package.
type Unpacked struct {
	Pattern    string // of their paths, without the first slash
	PrefixFlag string // the option that tells them where usr is; "" if they find their files themselves
}

// Find returns the path of the server program, or "" if it is missing. The machine's own comes first.
func (s Server) Find() string {
	own := ""
	if s.Locate != nil {
		own = s.Locate()
	} else {
		own = s.in(append(filepath.SplitList(os.Getenv("PATH")), "/usr/sbin")...) // Debian leaves that out of a user's PATH
	}
	if own != "" {
		return own
	}
	return s.Fetched()
}

// Fetched returns the path of the program that Get has installed, or "".
func (s Server) Fetched() (path string) {
	for _, from := range sources {
		if from.has(s) {
			path = cmp.Or(path, s.in(from.folders(s)...))
		}
	}
	return path
}

// CanGet reports whether this machine has a package manager with the server.
func (s Server) CanGet() bool {
	return slices.ContainsFunc(sources, func(from source) bool { return from.has(s) && onPath(from.programs...) })
}

// in returns the program in the first folder that has one.
func (s Server) in(folders ...string) string {
	for _, folder := range folders {
		for _, name := range s.Programs {
			if path, err := exec.LookPath(filepath.Join(folder, name)); err == nil {
				return path
			}
		}
	}
	return ""
}

func onPath(programs ...string) bool {
	return Server{Programs: programs}.in(filepath.SplitList(os.Getenv("PATH"))...) != ""
}
