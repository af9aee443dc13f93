package project

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	namesWorker    = regexp.MustCompile(`(?i)^((start|dev|run)[:_-])?workers?([:_-](start|dev))?$`)
	mentionsWorker = regexp.MustCompile(`(?i)worker|consume|processor|celery|sidekiq|(^|[^a-z])(work|jobs?|queues?)([^a-z]|$)`)
	startsWorker   = regexp.MustCompile(`(?i)(worker|consumer)s?(/\w+)?\.[cm]?[jt]s\b|\bcelery\b.*\bworker\b`)
	// isChore matches the name of a script that does not belong to running the service, such as build:worker.
	isChore = regexp.MustCompile(`(?i)(^|[^a-z])(build|test|lint|format|check|deploy|publish|install|clean|clear|purge|flush|drain|` +
		`stop|kill|logs?|status|production|staging|remote)([^a-z]|$)`)

	mayHaveCeleryApp = regexp.MustCompile(`(^|/)(\w*celery\w*|tasks|worker|app|main|__init__)\.py$`)
	makesCeleryApp   = regexp.MustCompile(`(?m)^\w+ *(: *\w+ *)?= *((celery\.)?Celery|\w*celery\w*)\(`)
	isPython         = regexp.MustCompile(`\.py$`)
	callsCelery      = regexp.MustCompile(`(?m)^\w+ *(: *\w+ *)?= *(celery\.)?Celery\(`)
	isWorkerFile     = regexp.MustCompile(`(^|/)workers?((/index)?\.[cm]?[jt]s|/main\.go)$`)

	isProgramText = regexp.MustCompile(`\.([cm]?[jt]s|go)$`)
	isTestFile    = regexp.MustCompile(`[._](test|spec)\.\w+$`)
	// takesJobs matches a program that imports a job library, and calls the function with which that library takes jobs.
	takesJobs = regexp.MustCompile(`(?s)['"]bullmq['"].*\bnew (\w+\.)?Worker\b|['"]bull['"].*\.process\(|['"]pg-boss['"].*\.work[(<]|` +
		`\bpackage main\b.*\b(asynq\.NewServer|river\.AddWorker)\(`)
)

// workerFinders are the ways to find the command of a worker, the likeliest first.
var workerFinders = []func(p Project, server []string) (commands []string){
	Project.workerScripts, Project.celeryWorkers, Project.sidekiqWorkers, Project.workerFiles, Project.workerCode,
}

// Workers lists the commands that may start a worker. Each is a guess until it has taken a job. server is the command
// of the service. Workers runs nothing.
func (p Project) Workers(server []string) (commands []string) {
	if p.Dir == "" {
		return nil
	}
	for _, find := range workerFinders {
		for _, command := range find(p, server) {
			if !slices.Contains(commands, command) {
				commands = append(commands, command)
			}
		}
	}
	return commands
}

// WorkerLine proposes the line of a target file that starts a worker. If the project shows no command, the line has dots
// in its place.
func (p Project) WorkerLine(server []string) string {
	return Process{Name: "worker", Command: strings.Fields(cmp.Or(p.Workers(server)...))}.line()
}

func (p Project) workerScripts([]string) []string {
	var named, mentioned, byText []string
	for _, s := range p.scripts(isNoChore) {
		switch {
		case namesWorker.MatchString(s.name):
			named = append(named, s.command())
		case mentionsWorker.MatchString(s.name):
			mentioned = append(mentioned, s.command())
		case startsWorker.MatchString(s.text):
			byText = append(byText, s.command())
		}
	}
	return slices.Concat(named, mentioned, byText)
}

func isNoChore(script string) bool { return !isChore.MatchString(script) }

// Scripts lists the commands from which a user may choose if no name has led to the right one.
func (p Project) Scripts() (commands []string) {
	if p.Dir == "" {
		return nil
	}
	for _, s := range p.scripts(isNoChore) {
		commands = append(commands, s.command())
	}
	return commands
}

func (p Project) celeryWorkers(server []string) (commands []string) {
	// A file with a usual name may get its app from a function, as Flask's make_celery. Any other must call Celery.
	apps := slices.Concat(p.filesWith(mayHaveCeleryApp, makesCeleryApp), sourcesFirst(p.filesWith(isPython, callsCelery)))
	for _, app := range apps {
		module := strings.TrimSuffix(strings.TrimSuffix(app, ".py"), "/__init__")
		commands = append(commands, p.python(server)+" -m celery -A "+strings.ReplaceAll(module, "/", ".")+" worker")
	}
	return commands
}

func (p Project) sidekiqWorkers([]string) []string {
	if !slices.Contains(p.Libraries(), "sidekiq") {
		return nil
	}
	return []string{"bundle exec sidekiq"}
}

func (p Project) workerFiles(server []string) []string {
	return p.commandsThatRun(p.files(isWorkerFile), server)
}

// workerCode finds a worker by what it does, whatever its file is called.
func (p Project) workerCode(server []string) []string {
	files := slices.DeleteFunc(p.filesWith(isProgramText, takesJobs), isTestFile.MatchString)
	return p.commandsThatRun(sourcesFirst(files), server)
}

func (p Project) commandsThatRun(files, server []string) (commands []string) {
	for _, file := range files {
		isLikeServer := slices.ContainsFunc(server, func(word string) bool { return path.Ext(word) == path.Ext(file) })
		switch isTyped := strings.HasSuffix(file, "ts"); {
		case path.Ext(file) == ".go":
			commands = append(commands, "go run ./"+path.Dir(file))
		case isTyped && p.has("node_modules/.bin/tsx"):
			commands = append(commands, "npx --no-install tsx "+file)
		case isTyped && p.has("node_modules/.bin/ts-node"):
			commands = append(commands, "npx --no-install ts-node "+file)
		case isLikeServer || p.has("package.json"):
			commands = append(commands, "node "+file)
		}
	}
	return commands
}
