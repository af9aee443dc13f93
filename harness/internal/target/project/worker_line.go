package project

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	mayHaveCeleryApp = regexp.MustCompile(`(^|/)(\w*celery\w*|tasks|worker|app|main|__init__)\.py$`)
	makesCeleryApp   = regexp.MustCompile(`(?m)^\w+ *= *(celery\.)?Celery\(`)
	namesWorker      = regexp.MustCompile(`^((start|dev|run)[:_-])?workers?([:_-](start|dev))?$`)
	isWorkerFile     = regexp.MustCompile(`(^|/)workers?(\.[cm]?js|/main\.go)$`)
)

// WorkerLine proposes the line of a target file that starts a worker. If the project shows no command, the line has dots
// in its place. server is the command of the service.
func (p Project) WorkerLine(server []string) string {
	return Process{Name: "worker", Command: strings.Fields(p.workerCommand(server))}.line()
}

func (p Project) workerCommand(server []string) string {
	if p.Dir == "" {
		return ""
	}
	if scripts := p.scripts(namesWorker.MatchString); len(scripts) > 0 {
		return scripts[0].command()
	}
	if apps := p.filesWith(mayHaveCeleryApp, makesCeleryApp); len(apps) > 0 {
		module := strings.TrimSuffix(strings.TrimSuffix(apps[0], ".py"), "/__init__")
		return p.python(server) + " -m celery -A " + strings.ReplaceAll(module, "/", ".") + " worker"
	}
	if slices.Contains(p.Libraries(), "sidekiq") {
		return "bundle exec sidekiq"
	}
	for _, file := range p.files(isWorkerFile) {
		if path.Ext(file) == ".go" {
			return "go run ./" + path.Dir(file)
		}
		if slices.ContainsFunc(server, func(word string) bool { return path.Ext(word) == path.Ext(file) }) {
			return "node " + file
		}
	}
	return ""
}
