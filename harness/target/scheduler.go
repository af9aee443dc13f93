package target

import (
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target/project"
)

// HasScheduler reads the manifests and the commands of a project.
func HasScheduler(t Target) bool {
	dir, _ := filepath.Abs(t.WorkDir()) // without a working directory, the service does not start
	folder := project.Project{Dir: dir} // an unsealed target has not read its project
	runsOne := func(command []string) bool { return project.RunsScheduler(dir, command) }
	return folder.Scheduler() != "" || slices.ContainsFunc(t.CommandLines(), runsOne)
}
