package project_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/target/project"
)

var server = []string{"sh", "api.sh"}

// fates lists the companions of a plan. One that is only named has a question mark.
func fates(p project.Project, port int) string {
	var all []string
	for _, c := range p.Plan(server, port).Companions {
		if c.Doubt != "" {
			c.Name += "?"
		}
		all = append(all, c.Name+strings.Repeat("+", c.Replicas))
	}
	return strings.Join(all, " ")
}

func TestEachProcessOfTheProjectRunsOrIsNamed(t *testing.T) {
	const api = "\n  api: {build: ., command: sh api.sh, ports: ['80:80']}"
	for name, c := range map[string]struct{ services, procfile, want string }{
		"a worker with a port":    {api + "\n  worker: {build: ., command: sh run.sh, ports: ['9229']}", "", "worker"},
		"its script says so":      {api + "\n  payouts: {build: ., command: sh -e worker.sh, ports: ['9229']}", "", "payouts"},
		"a server with an option": {api + "\n  admin: {build: ., command: sh --workers 2 admin.sh, ports: ['81:81']}", "", "admin?"},
		"one more server":         {api + "\n  api2: {build: ., command: sh api.sh, ports: ['81:80']}", "", ""},
		"a role in a variable":    {api + "\n  mail: {build: ., command: sh api.sh, environment: {ROLE: mail}}", "", "mail?"},
		"no known command":        {api + "\n  payouts: {build: .}", "", "payouts?"},
		"another folder":          {api + "\n  pages: {build: ./pages}\n  cache: {image: redis}", "", "pages?"},
		"a second one-off": {
			api + "\n  migrate: {build: ., command: sh migrate.sh}\n  migrate2: {build: ., command: sh migrate2.sh}", "", "migrate2?",
		},
		"a worker is not taken for the server": {
			"\n  consumer: {build: ., command: sh c.sh, ports: ['9229']}\n  web: {build: ., command: sh w.sh, ports: ['81:81']}", "", "consumer",
		},
		"unless nothing else fits":  {"\n  consumer: {build: ., command: sh c.sh, ports: ['9229']}", "", "consumer?"},
		"the same in both files":    {api + "\n  jobs: {build: ., command: sh w.sh, scale: 2}", "worker: sh w.sh", "worker++"},
		"perhaps the same":          {api + "\n  jobs: {build: ., command: sh j.sh}", "worker: sh w.sh", "worker jobs?"},
		"a console hides no worker": {api + "\n  jobs: {build: ., command: sh j.sh}", "console: sh", "console? jobs"},
		"any line of a Procfile":    {api, "web: sh w.sh\nfulfil: sh f.sh\ncss: sh build.sh", "fulfil css?"},
		"a port in the Procfile":    {api, "web: sh w.sh $PORT\nworker: sh j.sh --metrics $PORT", "worker"},
		"web is not the server":     {api, "web: sh w.sh\nconsumer: sh api.sh", "web?"},
	} {
		p := read(t, map[string]string{"compose.yaml": "services:" + c.services, "Procfile": c.procfile})
		if got := fates(p, 80); got != c.want || len(p.Problems) > 0 {
			t.Errorf("%s: got %q, want %q; %q", name, got, c.want, p.Problems)
		}
	}
}

func TestAComposeFileAboveGivesTheWorkersOfTheFolder(t *testing.T) {
	for name, c := range map[string]struct{ worker, dockerfile, want string }{
		"a mount at WORKDIR":        {"build: ., volumes: ['./apps/api:/app/api']", "WORKDIR /app\nWORKDIR api", "worker"},
		"a mount of the repository": {"image: node, volumes: ['.:/src'], working_dir: /src/apps/api", "", "worker"},
		"a copy":                    {"build: .", "WORKDIR /app\nCOPY --chown=1 apps/api/ .", "worker"},
		"a mount somewhere else":    {"build: ., volumes: ['./apps/api:/app/api']", "WORKDIR /app", "worker?"},
		"only its Dockerfile":       {"build: {context: ., dockerfile: apps/api/Dockerfile}", "", "worker?"},
		"a stock image shows it":    {"image: nginx, volumes: ['./apps/api:/www']", "", ""},
		"a copy of another folder":  {"build: .", "WORKDIR /app\nCOPY apps/shop .", ""},
	} {
		root := read(t, map[string]string{
			".git/HEAD": "", "apps/api/a": "", "apps/compose.yaml": "services: {db: {image: postgres}}",
			"Dockerfile": "FROM a\n" + c.dockerfile, "compose.yaml": "services: {worker: {command: sh w.sh, " + c.worker + "}}",
		}).Dir
		if got := fates(project.Read(filepath.Join(root, "apps", "api"), nil), 80); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestComposeProfilesTurnsServicesOn(t *testing.T) {
	const services = "services: {jobs: {build: ., command: sh j.sh, profiles: [a, b]}, worker: {build: ., command: sh w.sh, profiles: [c]}}"
	for _, c := range []struct{ dotenv, shell, want string }{
		{"", "A=", "jobs? worker?"},
		{"COMPOSE_PROFILES=b", "A=", "jobs worker?"},
		{"COMPOSE_PROFILES='a, c'", "A=", "jobs worker"},
		{"COMPOSE_PROFILES=a", "COMPOSE_PROFILES=c", "jobs? worker"},
		{"", "COMPOSE_PROFILES=*", "jobs worker"},
	} {
		if got := fates(read(t, map[string]string{"compose.yaml": services, ".env": c.dotenv}, c.shell), 80); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAStageInheritsTheCommandOfItsBase(t *testing.T) {
	const base = "FROM --platform=x node AS Base\nENTRYPOINT [\"sh\"]\nCMD [\"a\"]\nFROM node AS other\nCMD [\"x\"]\n"
	for stage, want := range map[string]string{
		"FROM base AS jobs":                                  "[sh a]",
		"FROM base AS between\nFROM between AS jobs":         "[sh a]",
		"FROM base AS jobs\nCMD [\"b\"]\nFROM other":         "[sh b]",
		"FROM base AS jobs\nENTRYPOINT [\"e\"]":              "[e]",
		"FROM base AS jobs\nCMD [\"b\"]\nENTRYPOINT [\"e\"]": "[e b]",
		"FROM base AS jobs\nENTRYPOINT e f\nCMD [\"b\"]":     "[e f]",
		"FROM node AS jobs":                                  "[]",
	} {
		p := read(t, map[string]string{"compose.yaml": "services: {jobs: {build: {context: ., target: jobs}}}", "Dockerfile": base + stage})
		if got := fmt.Sprint(p.Services[0].OfImage); got != want {
			t.Errorf("%q: got %s, want %s", stage, got, want)
		}
	}
}

func TestAProcessThatTheTargetFileLacksIsAGap(t *testing.T) {
	p := read(t, map[string]string{
		"compose.yaml": "services: {api: {build: ., command: sh api.sh}, Pay-Outs: {build: ., command: sh p.sh 1}}",
		"Procfile":     "release: sh migrate.sh\nmail: sh m.sh --password=hunter2",
	})
	const (
		mail = "the work of mail in Procfile, which is not run. To add it, write companions: [{name: mail, command: [...]}]"
		pay  = "the work of Pay-Outs in compose.yaml, which is not run. To add it, write " +
			`companions: [{name: pay_outs, compose: Pay-Outs, command: [sh, p.sh, "1"]}]`
	)
	for name, c := range map[string]struct {
		companion project.Process
		want      []string
	}{
		"another process":            {project.Process{Name: "a", Command: []string{"a"}}, []string{mail, pay}},
		"by its command":             {project.Process{Name: "a", Command: []string{"sh", "p.sh", "1"}}, []string{mail}},
		"by its service":             {project.Process{Name: "a", Command: []string{"a"}, Service: "Pay-Outs"}, []string{mail}},
		"by its name":                {project.Process{Name: "mail", Command: []string{"a"}}, []string{pay}},
		"a command outweighs a name": {project.Process{Name: "mail", Command: []string{"sh", "p.sh", "1"}}, []string{mail}},
	} {
		got := p.Gaps(project.Started{Server: project.Process{Command: server}, Companions: []project.Process{c.companion}})
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestOnlyAWorkerWithoutItsProgramIsAbsent(t *testing.T) {
	p := read(t, map[string]string{"Procfile": "worker: absent-a\nconsole: absent-b\nclock: sh c.sh\nmailer: absent-c"})
	mailer := project.Process{Name: "mailer", Command: []string{"sh", "m.sh"}}
	got := p.Absent(project.Started{Server: project.Process{Command: server}, Companions: []project.Process{mailer}})
	if diff := cmp.Diff([]string{"worker"}, got); diff != "" {
		t.Error(diff)
	}
}
