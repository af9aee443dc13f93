package install

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Version is the kind and the number of a server. The zero value is unknown.
type Version struct {
	Product string // the Title of a Server, or one of its Forks
	Number  string // such as 18 or 8.4; "" is any
	Addons  string // the packages of conda-forge that its data need, with spaces between them
}

func (v Version) String() string { return strings.TrimSpace(v.Product + " " + v.Number) }

func (v Version) numbers() (list []int) {
	for part := range strings.SplitSeq(v.Number, ".") {
		n, _ := strconv.Atoi(part) // 0 for none
		list = append(list, n)
	}
	return list
}

// Major is the first number; 0 for none.
func (v Version) Major() int { return v.numbers()[0] }

// Covers reports whether v is the product of another version, and at least as new.
func (v Version) Covers(other Version) bool {
	return other.Product == "" || v.Product == other.Product && slices.Compare(v.numbers(), other.numbers()) >= 0
}

var versionNumber = regexp.MustCompile(`(\d+)(\.\d+)?`)

// VersionIn reads a text such as 10.11.6-MariaDB. It keeps only the numbers that tell features apart.
func (s Server) VersionIn(text string) Version {
	m := versionNumber.FindStringSubmatch(text)
	if m == nil {
		return Version{}
	}
	v := Version{Product: s.Title, Number: m[0]}
	if s.MajorOnly {
		v.Number = m[1]
	}
	for _, fork := range s.Forks {
		if strings.Contains(text, fork) {
			v.Product = fork
		}
	}
	return v
}

// VersionOf asks a program. The result is zero if that does not run, or must not be asked.
func (s Server) VersionOf(ctx context.Context, program string) Version {
	if program == "" || s.VersionFlag == "" {
		return Version{}
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	out, _ := exec.CommandContext(ctx, program, s.VersionFlag).Output() // without it, there is no version
	line, _, _ := strings.Cut(string(out), "\n")
	if _, said, found := strings.Cut(line, " Ver "); found { // a path with numbers may stand before it
		line = said
	}
	return s.VersionIn(line)
}

// VersionOfImage is zero for an image that may hold more than the server, such as an extension.
func (s Server) VersionOfImage(image, tag string) Version {
	v, known := s.Images[image]
	if known {
		v.Number = s.VersionIn(tag).Number
	}
	return v
}

// From is the server whose program is in a folder. With "" it is found as usual.
func (s Server) From(folder string) Server {
	if program := s.in(folder); folder != "" && program != "" {
		s.Locate = func() string { return program }
	}
	return s
}

// Packaged returns the server with the packages of a version. found is false if none has it.
func (s Server) Packaged(v Version) (_ Server, found bool) {
	p := Server{Title: v.String(), Programs: s.Programs, Cache: s.Cache, Locate: func() string { return "" }, isVersion: true}
	if s.Packages != nil && v.Product != "" {
		p.Conda, p.Brew = s.Packages(v)
	}
	if p.Conda != "" && v.Addons != "" {
		p.Conda += " " + v.Addons
	}
	return p, p.Conda+p.Brew != ""
}

// Fit returns a program for the data of a version: one of this machine that covers it, or else the nearest that Get can
// install. Its error has the step that helps.
func (s Server) Fit(ctx context.Context, user User, v Version) (string, error) {
	own := []string{s.Find()}
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		link := s.in(folder)
		if program, err := filepath.EvalSymlinks(link); link != "" && err == nil { // its tools are beside the real one
			own = append(own, s.in(filepath.Dir(program)))
		}
	}
	for _, program := range slices.Compact(own) {
		if s.VersionOf(ctx, program).Covers(v) {
			return program, nil
		}
	}
	packaged, _ := s.Packaged(v)
	if err := Get(ctx, user, packaged); err != nil {
		return "", err
	}
	program := packaged.Find()
	if s.VersionOf(ctx, program).Product != v.Product {
		return "", fmt.Errorf("%s does not run; put the programs of %s first on the PATH", program, v)
	}
	return program, nil
}
