package project

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/target/variables"
)

// Process is a command of the Procfile or of the Compose file.
type Process struct {
	Name    string
	Source  string   // the file
	Command []string // the program and its arguments
	Service string   // of the Compose file, whose variables it gets; may be ""
	Dir     string   // in which it runs, relative to the project's folder; "" for that one
	Doubt   string   // why it should not run unless the user says so; may be ""

	Replicas int // 1 if only one process may run; 0 if nothing says how many do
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
	Companions []Process // such as workers
}

var (
	// migrates tells a command that creates tables from one that announces a release.
	migrates = regexp.MustCompile(`(?i)migrat|\bdb[: ](prepare|setup|schema|push|upgrade)|alembic|flyway|liquibase|\bgoose\b|dbmate|psql`)
	// works tells a worker from a console, a backup, a linter or a test runner.
	works = regexp.MustCompile(`(?i)work|consum|queue|job|task|sidekiq|celery|resque|\brq\b|huey|dramatiq|horizon|clock|schedul|\bbeat\b|` +
		`cron|relay|outbox|dispatch|processor|projector|listen|subscrib|publish|sender|mailer|notifi|poll|daemon|background`)
	checks       = regexp.MustCompile(`(?i)(^|[^a-z])(tests?|specs?|e2e|lint|jest|vitest|pytest|rspec|phpunit)([^a-z]|$)`)
	startsAll    = regexp.MustCompile(`\b(foreman|honcho|overmind|hivemind|goreman|forego|nf) (start|s)\b|heroku local|bin/dev\b`)
	absolutePath = regexp.MustCompile(`(^|\s)/\S*/`)
	namesPort    = regexp.MustCompile(`\$\{?PORT\b`)
	holdsValue   = regexp.MustCompile(`(?i)://[^/\s]*:[^/\s]*@|(password|secret|token|key)[= ]`)
)

// Plan proposes the processes beside the server that a command starts. port is where the user reaches it; may be 0.
func (p Project) Plan(server []string, port int) Plan {
	plan := Plan{Service: p.server(server, port), Port: port}
	for _, mapped := range plan.Service.Ports {
		if mapped.Published == port && port != 0 {
			plan.Port = mapped.Inside
		}
	}
	var workers []Process
	var migrations []Process
	for _, c := range p.Procfile {
		switch c.Service = plan.Service.Name; {
		case c.Name == "release":
			migrations = append(migrations, c)
		case c.Name != "web" && !namesPort.MatchString(strings.Join(c.Command, " ")):
			workers = append(workers, c)
		}
	}
	called := p.CalledBy(plan.Service)
	for _, s := range called {
		plan.Companions = append(plan.Companions, p.calledProcess(s))
	}
	inProcfile := len(workers) > 0 // the Compose file has the same ones under other names
	for _, s := range p.Services {
		if len(s.Command) == 0 && works.MatchString(s.Name) && !slices.Equal(s.OfImage, plan.Service.OfImage) {
			s.Command = s.OfImage
		}
		c := Process{Name: s.Name, Source: p.ComposeFile, Command: s.Command, Service: s.Name}
		if s.Single {
			c.Replicas = 1
		}
		if s.Optional {
			c.Doubt = "only a profile starts it"
		} else if s.Idle {
			c.Doubt = "it has no replica"
		}
		switch {
		case s.Name == plan.Service.Name || len(s.Ports) > 0:
		case slices.ContainsFunc(called, func(other Service) bool { return other.Name == s.Name }):
		case !s.Own || len(s.Command) == 0:
			if s.Folder != "" && !inProcfile && works.MatchString(s.Name) {
				plan.Companions = append(plan.Companions, p.workerElsewhere(s))
			}
		case s.Awaited || migrates.MatchString(strings.Join(s.Command, " ")) && migrates.MatchString(s.Name):
			migrations = append(migrations, c)
		case !inProcfile:
			workers = append(workers, c)
		}
	}
	for _, c := range migrations {
		if c = p.examine(c); c.Doubt == "" && !migrates.MatchString(c.Name+" "+strings.Join(c.Command, " ")) {
			c.Doubt = "it may do more than create tables"
		}
		if plan.Migration == nil || plan.Migration.Doubt != "" && c.Doubt == "" {
			plan.Migration = &c
		}
	}
	for _, c := range workers {
		if !slices.Equal(c.Command, server) && !startsAll.MatchString(strings.Join(server, " ")) {
			// A folder such as /workspace says nothing about a command.
			line := c.Name + " " + absolutePath.ReplaceAllString(strings.Join(c.Command, " "), "$1")
			if c = p.examine(c); c.Doubt == "" && (!works.MatchString(line) || checks.MatchString(line)) {
				c.Doubt = "it does not look like a worker"
			}
			plan.Companions = append(plan.Companions, c)
		}
	}
	return plan
}

// server is the service of the Compose file that fits a command and a port best.
func (p Project) server(command []string, port int) (best Service) {
	most := 0
	for _, s := range p.Services {
		fits := 0
		for _, sign := range []bool{
			slices.Equal(s.Command, command),
			slices.ContainsFunc(s.Ports, func(at Port) bool { return port != 0 && (at.Published == port || at.Inside == port) }),
			len(s.Ports) > 0,
			len(s.Command) == 0,
		} {
			if fits *= 2; sign {
				fits++
			}
		}
		if (s.Own || s.isNamedIn(command)) && fits > most {
			best, most = s, fits
		}
	}
	return best
}

// isNamedIn reports whether a command has the subfolder from which the service is built, as in node api/server.js.
func (s Service) isNamedIn(command []string) bool {
	inFolder := regexp.MustCompile(`(^|[\s=])(\./)?` + regexp.QuoteMeta(s.Folder) + `([/\s;]|$)`)
	return s.Folder != "" && len(s.Init) == 0 && s.Database() == "" && inFolder.MatchString(strings.Join(command, " "))
}

// workerElsewhere proposes a worker that is built from another folder, or whose command is not known. Nobody knows
// whether it is installed here.
func (p Project) workerElsewhere(s Service) Process {
	c := Process{Name: s.Name, Source: p.ComposeFile, Command: s.Command, Service: s.Name, Dir: s.Folder}
	if len(s.Command) == 0 {
		c.Command, c.Doubt = nil, fmt.Sprintf("its command is not known. To test its work too, write "+
			"companions: [{name: %s, compose: %[1]s, dir: %s, command: [...]}]", s.Name, s.Folder)
		return c
	}
	c = p.examine(c)
	c.Doubt = cmp.Or(c.Doubt, "it is built from "+s.Folder)
	return c
}

// examine doubts a process that cannot run here, or whose command must not be written down.
func (p Project) examine(c Process) Process {
	program := c.Command[0]
	if strings.Contains(program, "/") && !filepath.IsAbs(program) {
		program = filepath.Join(p.Dir, c.Dir, program)
	}
	if _, err := exec.LookPath(program); err != nil {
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
