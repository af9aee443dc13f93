package project

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	goBuild    = regexp.MustCompile(`\bgo build\b([^&;|\n]*)`)
	goOutput   = regexp.MustCompile(`\s-o[ =]+"?([^\s"]+)`)
	goTags     = regexp.MustCompile(`\s-tags[ =]+([\w,]+|"[\w, ]+"|'[\w, ]+')`)
	copiedFile = regexp.MustCompile(`(?im)^[ \t]*COPY[ \t].*--from=.*[ \t](\S+)[ \t]+(\S+)\s*$`)
)

// fromSource is the command that runs a Go program which only an image or a deployment has; nil for any other.
func (p Project) fromSource(c Process) []string {
	name := path.Base(c.Command[0])
	service, _ := p.Service(c.Service) // an empty one has no Dockerfile
	for _, arguments := range append(goBuilds(p.text(service.dockerfile), name), []string{"./cmd/" + name}) {
		source := path.Join(c.Dir, arguments[len(arguments)-1])
		if p.has(path.Join(source, "*.go")) || path.Ext(source) == ".go" && p.has(source) {
			return slices.Concat([]string{"go", "run"}, arguments, c.Command[1:])
		}
	}
	return nil
}

// goBuilds lists the tags and the package of each go build with which a Dockerfile may make a program.
func goBuilds(dockerfile, program string) (builds [][]string) {
	dockerfile = continued.ReplaceAllString(dockerfile, " ")
	names := []string{program}
	for _, m := range copiedFile.FindAllStringSubmatch(dockerfile, -1) {
		if path.Base(m[2]) == program {
			names = append(names, path.Base(m[1]))
		}
	}
	for _, m := range goBuild.FindAllStringSubmatch(dockerfile, -1) {
		words := strings.Fields(goOutput.ReplaceAllString(m[1], ""))
		if len(words) == 0 {
			words = []string{"."}
		}
		arguments := words[len(words)-1:]
		output := arguments[0]
		if named := goOutput.FindStringSubmatch(m[1]); named != nil {
			output = named[1]
		}
		if tags := goTags.FindStringSubmatch(m[1]); tags != nil {
			arguments = slices.Insert(arguments, 0, "-tags="+strings.Trim(tags[1], `"'`))
		}
		if slices.Contains(names, path.Base(output)) && !strings.Contains(words[len(words)-1], "*") {
			builds = append(builds, arguments)
		}
	}
	if len(builds) > 1 { // several stages use that name
		return nil
	}
	return builds
}
