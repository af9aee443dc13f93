package project_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/target/project"
)

func read(t *testing.T, files map[string]string, environ ...string) project.Project {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return project.Read(dir, environ)
}

const compose = `
version: "3.8"
x-app: &app
  build: .
  env_file: [app.env, {path: absent.env, required: false}]
  environment:
    DATABASE_URL: postgres://shop:${DB_PASSWORD}@db/shop
    TOKEN: ${TOKEN:?set it}
    MODE: container
services:
  api: {<<: *app, ports: ["8080:3000"], depends_on: {tables: {condition: service_completed_successfully}}}
  tables: {<<: *app, command: sh migrate.sh}
  jobs: {<<: *app, command: [sh, jobs.sh]}
  tool: {<<: *app, command: [sh], profiles: [debug]}
  leaky: {<<: *app, command: "sh jobs.sh ${DB_PASSWORD}"}
  inside: {<<: *app, command: /opt/absent/bin/jobs}
  pages: {build: ./pages, command: sh serve.sh}
  db:
    image: registry.example/library/postgres:16.4-alpine
    volumes: [./init:/docker-entrypoint-initdb.d, ./first.sql:/docker-entrypoint-initdb.d/0.sql, data:/data]
volumes: {data: {}}
`

var shop = map[string]string{
	"docker-compose.yml": compose, "docker-compose.override.yml": "services: {db: {ports: ['5433:5432']}}",
	".env": "DB_PASSWORD=p%40ssword-of-shop\nMODE=here\n", "app.env": "QUEUE=redis://cache\n",
	"first.sql": "", "init/2.sql": "", "init/10.sh": "", "init/README": "",
}

func TestAComposeFileIsReadWithoutItsMissingSecrets(t *testing.T) {
	p := read(t, shop)
	db, err := p.Service("db")
	if err != nil || len(p.Problems) > 0 {
		t.Fatal(err, p.Problems)
	}
	for i, file := range db.Init {
		db.Init[i], _ = filepath.Rel(p.Dir, file)
	}
	if got, want := fmt.Sprint(db.Image, " ", db.Version, db.Ports, db.Init), "postgres 16.4[{5432 5433}] [first.sql init/10.sh init/2.sql]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	api, _ := p.Service("api")
	want := []string{"DATABASE_URL=postgres://shop:p%40ssword-of-shop@db/shop", "MODE=here", "QUEUE=redis://cache", "TOKEN="}
	if diff := cmp.Diff(want, p.Variables(api)); diff != "" {
		t.Error(diff)
	}
	if a := p.Addresses()[0]; a.Addr != "db:5432" || a.User != "shop" || a.Password != "p@ssword-of-shop" || a.Database != "shop" {
		t.Errorf("got %+v", a)
	}
}

func describe(plan project.Plan) (lines []string) {
	all := plan.Companions
	if plan.Migration != nil {
		all = slices.Insert(all, 0, *plan.Migration)
	}
	for _, c := range all {
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s %q %s", c.Name, c.Command, c.Doubt)))
	}
	return lines
}

func TestOnlyProcessesThatCanRunHereAreProposedWithoutDoubt(t *testing.T) {
	plan := read(t, shop).Plan([]string{"npm", "start"}, 8080)
	if plan.Service.Name != "api" || plan.Port != 3000 {
		t.Errorf("the server is %q on port %d", plan.Service.Name, plan.Port)
	}
	if own := read(t, shop).Plan([]string{"serve", "--port", "8080"}, 8080); own.Port != 8080 {
		t.Errorf("a command that names its port listens on %d", own.Port)
	}
	if diff := cmp.Diff([]string{
		`tables ["sh" "migrate.sh"]`,
		`inside ["/opt/absent/bin/jobs"] /opt/absent/bin/jobs is not on this machine`,
		`jobs ["sh" "jobs.sh"]`,
		`leaky [] its command may hold a secret`,
		`pages ["sh" "serve.sh"] it is built from pages`,
		`tool ["sh"] only a profile starts it`,
	}, describe(plan)); diff != "" {
		t.Error(diff)
	}
}

func TestAReleaseCommandRunsOnlyIfItMigrates(t *testing.T) {
	const others = "web: sh web.sh\nadmin: sh admin.sh $PORT\r\n# old: x\nworker: QUEUE=* sh work.sh\n"
	const admin = `admin ["sh" "-c" "sh admin.sh $PORT"] it does not look like a worker`
	const worker = `worker ["sh" "-c" "QUEUE=* sh work.sh"]`
	for _, c := range []struct {
		release, start string
		want           []string
	}{
		{"sh migrate.sh", "npm start", []string{`release ["sh" "migrate.sh"]`, admin, worker}},
		{"sh announce.sh", "npm start", []string{`release ["sh" "announce.sh"] it may do more than create tables`, admin, worker}},
		{"sh migrate.sh", "foreman start", []string{`release ["sh" "migrate.sh"]`}},
	} {
		p := read(t, map[string]string{"Procfile": others + "release: " + c.release})
		if diff := cmp.Diff(c.want, describe(p.Plan(strings.Fields(c.start), 0))); diff != "" {
			t.Error(diff)
		}
	}
}

func TestAWorkerComesFromTheFolderOfTheServersProgram(t *testing.T) {
	p := read(t, map[string]string{"Procfile": "worker: absent-celery worker\nclock: sh clock.sh", "venv/absent-celery": ""})
	if err := os.Chmod(filepath.Join(p.Dir, "venv/absent-celery"), 0o755); err != nil {
		t.Fatal(err)
	}
	want := []string{`worker ["venv/absent-celery" "worker"]`, `clock ["sh" "clock.sh"]`}
	if diff := cmp.Diff(want, describe(p.Plan([]string{"env", "A=b", "venv/python", "manage.py"}, 0))); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyWorkersBecomeCompanions(t *testing.T) {
	p := read(t, map[string]string{"compose.yaml": `services:
  api: {build: ., ports: ["80:80"]}
  backup: {build: ., command: sh /workspace/backup.sh}
  emails: {build: ., command: sh sidekiq.sh}
  spare: {build: ., command: sh worker.sh, deploy: {replicas: 0}}
  unit: {build: ., command: sh test.sh jobs}
`})
	if diff := cmp.Diff([]string{
		`backup ["sh" "/workspace/backup.sh"] it does not look like a worker`,
		`emails ["sh" "sidekiq.sh"]`,
		`spare ["sh" "worker.sh"] it has no replica`,
		`unit ["sh" "test.sh" "jobs"] it does not look like a worker`,
	}, describe(p.Plan([]string{"npm", "start"}, 80))); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyComposeSaysHowManyProcessesAWorkerHas(t *testing.T) {
	p := read(t, map[string]string{"compose.yaml": `services:
  api: {build: ., ports: ["80:80"]}
  beat: {build: ., command: sh celery beat}
  both: {build: ., command: sh celery worker -B}
  many: {build: ., command: sh jobs.sh, scale: 40}
  pair: {build: ., command: sh queue.sh, deploy: {replicas: 2}}
  relay: {build: ., command: sh relay.sh, deploy: {replicas: 1}}
  worker: {build: ., command: sh worker.sh}
`})
	got := map[string]int{}
	for _, c := range p.Plan([]string{"npm", "start"}, 80).Companions {
		got[c.Name] = c.Replicas
	}
	if diff := cmp.Diff(map[string]int{"beat": 0, "both": 0, "many": 2, "pair": 2, "relay": 1, "worker": 0}, got); diff != "" {
		t.Error(diff)
	}
}

func TestAFileThatCannotBeReadGetsOneLineAndHidesNoOther(t *testing.T) {
	for _, text := range []string{
		"services: [", "services: 3", "services: {a: 3}", "services: {a: {ports: {b: c}}}", "", "include: [absent.yaml]",
		"services: {a: {extends: {service: a}}}", strings.Repeat("# long\n", 1<<16),
		"x-a: " + strings.Repeat("[", 9000) + strings.Repeat("]", 9000), "x-a: &a [*a]", aliasBomb,
		"services: {a: {image: '" + strings.Repeat("${A:-a}", 9000) + "'}}",
	} {
		p := read(t, map[string]string{"compose.yaml": text, ".env": "CACHE=redis://cache\n"})
		if len(p.Problems) != 1 || !strings.HasPrefix(p.Problems[0], "compose.yaml is left out") || strings.Contains(p.Problems[0], "\n") {
			t.Errorf("%.40q gives %q", text, p.Problems)
		}
		if len(p.Addresses()) != 1 {
			t.Errorf("%.40q hides .env", text)
		}
	}
}

func TestTheStartCommandMayNameItsPort(t *testing.T) {
	for want, command := range map[int][]string{
		4001: {"serve", "--port", "4001"}, 4002: {"serve", "--port=4002"}, 0: {"sh", "-c", "monitor --port 4003 & serve", "4004", "--port"},
	} {
		if got := read(t, nil).Plan(command, 0).Port; got != want {
			t.Errorf("%q: %d", command, got)
		}
	}
}
