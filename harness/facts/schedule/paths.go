package schedule

import (
	"maps"
	"os"
	"path/filepath"
)

// The members of Setup that name the target file.
const (
	setupTarget  = "target"              // from the folder of the schedule
	setupProject = "target_from_project" // from the working directory of the search
)

// RelativePath is the way from a directory to a file, with slashes. It is the file's name if there is none.
func RelativePath(dir, file string) string {
	from, errFrom := filepath.Abs(dir)
	to, errTo := filepath.Abs(file)
	way, err := filepath.Rel(from, to)
	if errFrom != nil || errTo != nil || err != nil {
		return filepath.Base(file)
	}
	return filepath.ToSlash(way)
}

// SavedIn returns a copy of the schedule for a file in dir. It names its target file without an absolute path.
func (s *Schedule) SavedIn(dir string) *Schedule {
	if s == nil || !filepath.IsAbs(s.Setup[setupTarget]) {
		return s
	}
	moved, file := *s, s.Setup[setupTarget]
	moved.Setup = maps.Clone(s.Setup)
	moved.Setup[setupTarget], moved.Setup[setupProject] = RelativePath(dir, file), RelativePath(".", file)
	return &moved
}

// TargetFrom finds the target file of a schedule that was loaded from dir. If dir has moved, as the artifact of a CI job
// does, the file is where the search saw it from its working directory.
func (s *Schedule) TargetFrom(dir string) string {
	named := filepath.FromSlash(s.Setup[setupTarget])
	if named == "" {
		return ""
	}
	places := []string{filepath.Join(dir, named), filepath.FromSlash(s.Setup[setupProject])}
	if filepath.IsAbs(named) { // as earlier versions have saved it
		places = []string{named, filepath.Base(named)}
	}
	for _, path := range places {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	if project := s.Setup[setupProject]; project != "" {
		return filepath.FromSlash(project)
	}
	return named
}
