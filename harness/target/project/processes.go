package project

import (
	"cmp"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// Process is a command of the Procfile or of the Compose file.
type Process struct {
	Name    string
	Source  string   // the file
	Command []string // the program and its arguments
	Service string   // of the Compose file, whose variables it gets; may be ""
	Dir     string   // in which it runs, relative to the project's folder; "" for that one
	Doubt   string   // why it should not run unless the user says so; may be ""

	Replicas int // 1 if only one process may run, 2 if several do; 0 if nothing says how many
}

var (
	procfileLine = regexp.MustCompile(`^([\w-]+):\s*(\S.*)$`)
	plainCommand = regexp.MustCompile(`^[\w./:@,+-]+( +[\w./:@,+=-]+)*$`)
)

func (p *Project) readProcfile() {
	text, err := variables.ReadText(filepath.Join(p.Dir, "Procfile"))
	p.problem("Procfile", err)
	for line := range strings.Lines(text) {
		if m := procfileLine.FindStringSubmatch(strings.TrimSpace(line)); m != nil {
			p.Procfile = append(p.Procfile, Process{Name: m[1], Source: "Procfile", Command: commandOf(m[2])})
		}
	}
}

// commandOf leaves a line to the shell, unless it has only plain words.
func commandOf(line string) []string {
	if plainCommand.MatchString(line) {
		return strings.Fields(line)
	}
	return []string{"sh", "-c", line}
}

// Plan is what belongs to the start of a server.
type Plan struct {
	Service    Service   // of the Compose file that is the server; zero for none
	Port       int       // on which the server listens
	Migration  *Process  // nil for none
	Companions []Process // all other processes of the project, such as workers
}

var (
	// migrates tells a command that creates tables from one that announces a release.
	migrates = regexp.MustCompile(`(?i)migrat|\bdb[: ](prepare|setup|schema|push|upgrade)|alembic|flyway|liquibase|\bgoose\b|dbmate|psql`)
	// works tells a worker from a console, a backup, a linter or a test runner.
	works = regexp.MustCompile(`(?i)work|consum|queue|job|task|sidekiq|celery|resque|\brq\b|huey|dramatiq|horizon|clock|schedul|\bbeat\b|` +
		`cron|relay|outbox|dispatch|processor|projector|listen|subscrib|publish|sender|mailer|notifi|poll|daemon|background`)
	// byHand tells the lines of a Procfile that people start themselves, and those that only build assets.
	byHand       = regexp.MustCompile(`(?i)console|shell|\brepl\b|^rake\b|^(js|css|assets)\b|backup|dump|seed|migrat|webpack|vite|tailwind|esbuild`)
	checks       = regexp.MustCompile(`(?i)(^|[^a-z])(tests?|specs?|e2e|lint|jest|vitest|pytest|rspec|phpunit)([^a-z]|$)`)
	startsAll    = regexp.MustCompile(`\b(foreman|honcho|overmind|hivemind|goreman|forego|nf) (start|s)\b|heroku local|bin/dev\b`)
	absolutePath = regexp.MustCompile(`(^|\s)/\S*/`)
	namesPort    = regexp.MustCompile(`\$\{?PORT\b`)
	holdsValue   = regexp.MustCompile(`(?i)://[^/\s]*:[^/\s]*@|(password|secret|token|key)[= ]`)
)

// Plan proposes the processes beside the server that a command starts. port is where the user reaches it; may be 0.
// Each process of the project is the server, or is in the plan. One that should not run has a doubt.
func (p Project) Plan(server []string, port int) Plan {
	port = cmp.Or(port, portOption(server))
	return p.planFor(p.server(server, port), server, port)
}

// portOption is the value of --port in a command; 0 for none. That in a script may belong to another process.
func portOption(command []string) int {
	for i, word := range command {
		if word == "--port" && i+1 < len(command) {
			word += "=" + command[i+1]
		}
		digits, is := strings.CutPrefix(word, "--port=")
		if port, err := strconv.ParseUint(digits, 10, 16); is && err == nil {
			return int(port)
		}
	}
	return 0
}

func (p Project) planFor(service Service, server []string, port int) Plan {
	plan := Plan{Service: service, Port: port}
	if _, rest := cutEnv(server); len(rest) > 0 {
		p.programs, _ = filepath.Split(rest[0])
	}
	hasPort := regexp.MustCompile(`\b` + strconv.Itoa(port) + `\b`).MatchString(strings.Join(server, " ")) // it runs outside the container
	for _, mapped := range service.Ports {
		if mapped.Published == port && port != 0 && !hasPort {
			plan.Port = mapped.Inside
		}
	}
	workers, migrations := p.ofProcfile(service, server)
	startsWorkers := startsAll.MatchString(strings.Join(server, " "))
	var sameWork string // why a worker of the Compose file may run already
	if startsWorkers {
		sameWork = "the start command may run it"
	} else if slices.ContainsFunc(workers, func(c Process) bool { return c.Doubt == "" }) {
		sameWork = "the Procfile may have the same worker"
	}
	called := p.CalledBy(service)
	for _, s := range called {
		plan.Companions = append(plan.Companions, p.calledProcess(s))
	}
	var others []Process
	for _, s := range p.Services {
		c := p.processOf(s)
		inProcfile := slices.IndexFunc(workers, func(w Process) bool { return slices.Equal(w.Command, c.Command) })
		isTwin := s.Own && len(c.Command) > 0 && (slices.Equal(c.Command, server) || slices.Equal(c.Command, service.runs()))
		switch {
		case !s.hasCode(), slices.ContainsFunc(called, func(other Service) bool { return other.Name == s.Name }):
		case s.Name == service.Name:
			if !isCertain(s, server, port) && works.MatchString(s.Name) {
				others = append(others, p.doubted(c, "it may be the service itself"))
			}
		case isTwin:
			if !maps.Equal(s.Env, service.Env) || works.MatchString(s.Name) { // otherwise it is one more server
				others = append(others, p.doubted(c, "it has the command of the service"))
			}
		case !s.Own || len(c.Command) == 0:
			others = append(others, p.doubted(c, "it is built from "+s.Folder))
		case s.Awaited || migrates.MatchString(strings.Join(c.Command, " ")) && migrates.MatchString(s.Name):
			migrations = append(migrations, c)
		case inProcfile >= 0:
			if c.Doubt == "" {
				workers[inProcfile].Replicas = max(workers[inProcfile].Replicas, c.Replicas)
			}
		default:
			c = p.worker(p.inWorkdir(c), len(s.Ports) > 0 || len(s.Command) == 0)
			c.Doubt = cmp.Or(c.Doubt, sameWork)
			others = append(others, c)
		}
	}
	if !startsWorkers {
		plan.Companions = append(plan.Companions, workers...)
	}
	plan.Companions = append(plan.Companions, others...)
	plan.addMigrations(p, migrations)
	return plan
}

// addMigrations takes the first command without a doubt as the migration, or else the first of all.
func (plan *Plan) addMigrations(p Project, all []Process) {
	for i, c := range all {
		if all[i] = p.examine(c); all[i].Doubt == "" && !Migrates(c) {
			all[i].Doubt = "it may do more than create tables"
		}
	}
	chosen := max(0, slices.IndexFunc(all, func(c Process) bool { return c.Doubt == "" }))
	for i, c := range all {
		if i == chosen {
			plan.Migration = &c
		} else if !slices.Equal(c.Command, all[chosen].Command) || c.Command == nil {
			c.Doubt = cmp.Or(c.Doubt, all[chosen].Name+" creates the tables")
			plan.Companions = append(plan.Companions, c)
		}
	}
}

// Migrates says whether a process creates tables.
func Migrates(c Process) bool {
	return migrates.MatchString(c.Name + " " + strings.Join(c.Command, " "))
}

// ofProcfile sorts the lines of the Procfile, apart from that of the server.
func (p Project) ofProcfile(service Service, server []string) (workers, migrations []Process) {
	isServer := func(c Process) bool { return slices.Equal(c.Command, server) }
	for _, c := range p.Procfile {
		switch c.Service = service.Name; {
		case c.Name == "release":
			migrations = append(migrations, c)
		case isServer(c):
		case c.Name != "web":
			workers = append(workers, p.worker(c, namesPort.MatchString(strings.Join(c.Command, " "))))
		case slices.ContainsFunc(p.Procfile, isServer):
			workers = append(workers, p.doubted(c, "it is another server"))
		}
	}
	return workers, migrations
}

// hasCode tells a process of the project from a store or another stock image.
func (s Service) hasCode() bool {
	return s.Own || s.Folder != "" && len(s.Init) == 0 && s.Database() == ""
}

// runs is the command of the container; none if that is not known.
func (s Service) runs() []string {
	if len(s.Command) > 0 {
		return s.Command
	}
	return s.OfImage
}

// processOf doubts a service that Compose itself would not start, or would start in another folder.
func (p Project) processOf(s Service) Process {
	// Two processes show an overlap, and more would only cost time.
	c := Process{Name: s.Name, Source: p.ComposeFile, Command: s.runs(), Service: s.Name, Replicas: min(s.Replicas, 2)}
	if !s.Own || s.Aside {
		c.Dir = s.Folder
	}
	switch {
	case s.Optional:
		c.Doubt = "only a profile starts it"
	case s.Idle:
		c.Doubt = "it has no replica"
	case s.Aside:
		c.Doubt = "the folder in which it runs is not known"
	}
	return c
}

// worker doubts a process that does not look like a worker. A port does not decide that: a worker may have one for a
// debugger or for metrics. But servers have options such as --workers, so of a process that may serve, only the name
// and the last word count.
func (p Project) worker(c Process, mayServe bool) Process {
	// A folder such as /workspace says nothing about a command.
	lineOf := func(words []string) string {
		return c.Name + " " + absolutePath.ReplaceAllString(strings.Join(words, " "), "$1")
	}
	line := lineOf(c.Command)
	signs := line
	if words := strings.Fields(strings.Join(c.Command, " ")); mayServe && len(words) > 0 {
		signs = lineOf(words[len(words)-1:])
	}
	// Foreman and Heroku run each line of a Procfile, whatever its name. One that is left out could hide doubled work.
	isWorker := works.MatchString(signs) || c.Source == "Procfile" && !mayServe && !byHand.MatchString(line)
	if c = p.examine(c); c.Doubt == "" && (!isWorker || checks.MatchString(line)) {
		c.Doubt = "it does not look like a worker"
	}
	return c
}

// doubted proposes a process without running it.
func (p Project) doubted(c Process, why string) Process {
	if len(c.Command) == 0 {
		c.Command, c.Doubt = nil, "its command is not known. To test its work too, write "+c.line()
		return c
	}
	c = p.examine(c)
	c.Doubt = cmp.Or(c.Doubt, why)
	return c
}

// server is the service of the Compose file that fits a command and a port best.
func (p Project) server(command []string, port int) (best Service) {
	most := 0
	for _, s := range p.Services {
		mayServe := isCertain(s, command, port) || len(s.Ports) > 0 || len(s.Command) == 0
		fits := 0
		for _, sign := range []bool{
			slices.Equal(s.Command, command),
			s.listensOn(port),
			isCertain(s, command, 0), // by the command of its image
			len(s.Ports) > 0,
			!works.MatchString(s.Name), // a worker may publish a port too
			len(s.Command) == 0,
		} {
			if fits *= 2; sign {
				fits++
			}
		}
		if mayServe && (s.Own || s.isNamedIn(command)) && fits > most {
			best, most = s, fits
		}
	}
	return best
}

func (s Service) listensOn(port int) bool {
	return port != 0 && slices.ContainsFunc(s.Ports, func(at Port) bool { return at.Published == port || at.Inside == port })
}

// isCertain says whether a service has the command or the port of the server.
func isCertain(s Service, command []string, port int) bool {
	return len(command) > 0 && slices.Equal(s.runs(), command) || s.listensOn(port)
}

// isNamedIn reports whether a command has the subfolder from which the service is built, as in node api/server.js.
func (s Service) isNamedIn(command []string) bool {
	inFolder := regexp.MustCompile(`(^|[\s=])(\./)?` + regexp.QuoteMeta(s.Folder) + `([/\s;]|$)`)
	return s.Folder != "" && len(s.Init) == 0 && s.Database() == "" && inFolder.MatchString(strings.Join(command, " "))
}

// examine doubts a process that cannot run here, or whose command must not be written down.
func (p Project) examine(c Process) Process {
	find := func(program string) string {
		if strings.Contains(program, "/") && !filepath.IsAbs(program) {
			program = filepath.Join(p.Dir, c.Dir, program)
		}
		path, _ := exec.LookPath(program) // "" for none
		return path
	}
	if find(c.Command[0]) == "" {
		if source := p.fromSource(c); source != nil {
			c.Command = source
		}
	}
	if c.Source == p.ComposeFile {
		c.Command = p.withLocalPaths(c)
	}
	usual, beside := find(c.Command[0]), p.programs+c.Command[0]
	if p.programs != "" && find(beside) == "" {
		beside = seenFrom(c.Dir, beside)
	}
	if !strings.Contains(c.Command[0], "/") && find(beside) != "" && find(beside) != usual {
		c.Command = slices.Concat([]string{beside}, c.Command[1:])
	} else if usual == "" && !p.hasAllPrograms {
		c.Doubt = c.Command[0] + " is not on this machine"
	}
	if line := strings.Join(c.Command, " "); c.Source == p.ComposeFile && (holdsValue.MatchString(line) || p.quotesEnvFile(line)) {
		c.Command, c.Doubt = nil, "its command may hold a secret"
	}
	return c
}

// quotesEnvFile says whether Compose may have put a value of the user's into a text.
func (p Project) quotesEnvFile(text string) bool {
	const distinctive = 12
	for _, s := range p.Sources {
		for _, value := range s.Values {
			if s.Name != p.ComposeFile && len(value) >= distinctive && strings.Contains(text, value) {
				return true
			}
		}
	}
	return false
}
