package project

import (
	"cmp"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// A command of the Compose file has the paths of its container. This file finds those files in the project.

// container says where a service has the files of this machine.
type container struct {
	workdir string
	mounts  []mount  // each hides those after it
	volumes []string // the paths at which any volume is mounted
}

func containerOf(c types.ServiceConfig, image stage) container {
	volumes, copies := bindMounts(c), slices.Clone(image.copies)
	slices.SortStableFunc(volumes, func(a, b mount) int { return len(b.target) - len(a.target) })
	slices.Reverse(copies)
	in := container{workdir: path.Clean(cmp.Or(c.WorkingDir, image.workdir)), mounts: slices.Concat(volumes, copies)}
	for _, v := range c.Volumes {
		in.volumes = append(in.volumes, path.Clean(v.Target))
	}
	return in
}

// localValue is a variable of a container for a process on this machine. A path into a volume that the project lacks
// has no meaning here, so the service keeps its own default.
func (p Project) localValue(in container, value string) (_ string, applies bool) {
	if !path.IsAbs(value) || isFolder(path.Dir(value)) && path.Dir(value) != "/" || isFolder(value) {
		return value, true
	}
	if found := p.origins(in, value); len(found) > 0 {
		return filepath.Join(p.Dir, found[0]), true
	}
	return value, !slices.ContainsFunc(in.volumes, func(volume string) bool { return strings.HasPrefix(value+"/", volume+"/") })
}

func bindMounts(c types.ServiceConfig) (mounts []mount) {
	for _, v := range c.Volumes {
		if v.Type == types.VolumeTypeBind {
			mounts = append(mounts, mount{filepath.Clean(v.Source), path.Clean(v.Target)})
		}
	}
	return mounts
}

// buildOf is the build of a service, or of another one that makes its image; nil for none.
func buildOf(c types.ServiceConfig, all types.Services) *types.BuildConfig {
	build := c.Build
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if c.Image != "" && all[name].Image == c.Image {
			build = cmp.Or(build, all[name].Build)
		}
	}
	return build
}

// origin is where a path of the container comes from; "" if not from this mount.
func (m mount) origin(inside string) string {
	rest, err := filepath.Rel(m.target, inside)
	switch {
	case err != nil || !filepath.IsLocal(rest):
		return ""
	case isFolder(m.source):
		return filepath.Join(m.source, rest)
	case rest == filepath.Base(m.source), rest == "." && path.Ext(inside) == filepath.Ext(m.source): // into a folder, or renamed
		return m.source
	}
	return ""
}

func isFolder(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

// origins lists what the project's folder has for a path of a container, relative to that folder.
func (p Project) origins(in container, inside string) (found []string) {
	for _, m := range in.mounts {
		origin := m.origin(inside)
		_, err := os.Stat(origin)
		mayBeOfImage := m.target == "/" && isFolder(origin) // such as /tmp
		if err == nil && filepath.IsLocal(p.relative(origin)) && !mayBeOfImage {
			found = append(found, p.relative(origin))
		}
	}
	return found
}

// inWorkdir lets a process run in the subfolder that is the working directory of its container.
func (p Project) inWorkdir(c Process) Process {
	s, _ := p.Service(c.Service) // an empty one has no mounts
	folders := slices.DeleteFunc(p.origins(s.container, s.container.workdir), func(name string) bool {
		return !isFolder(filepath.Join(p.Dir, name))
	})
	folders = slices.Compact(folders)
	if c.Dir == "" && len(folders) == 1 && folders[0] != "." {
		c.Dir = folders[0]
	}
	return c
}

var (
	pathInWord    = regexp.MustCompile(`(^|[\s='"])/[\w.@+-][\w./@+-]*`)
	changesFolder = regexp.MustCompile(`\bcd\s[^;&]*[;&]`)
)

// withLocalPaths is the command of a Compose service with the paths of the project. They are relative, so that the
// target file works in any checkout.
func (p Project) withLocalPaths(c Process) (command []string) {
	s, _ := p.Service(c.Service) // an empty one has no mounts
	local := func(match string) string {
		at := strings.Index(match, "/")
		found := p.origins(s.container, match[at:])
		if len(found) == 0 {
			return match
		}
		return match[:at] + seenFrom(c.Dir, found[0])
	}
	for _, word := range c.Command {
		end := len(word)
		if at := changesFolder.FindStringIndex(word); at != nil { // later paths would begin at the wrong folder
			end = at[1]
		}
		command = append(command, pathInWord.ReplaceAllStringFunc(word[:end], local)+word[end:])
	}
	return command
}

// seenFrom spells a path of the project for a process in one of its folders, so that it is not looked up in PATH.
func seenFrom(dir, name string) string {
	from, err := filepath.Rel(cmp.Or(dir, "."), name)
	switch {
	case err != nil:
		return name
	case from == "." || !filepath.IsLocal(from):
		return from
	}
	return "./" + from
}
