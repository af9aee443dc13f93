package project

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// tree has the texts of files by their paths.
type tree map[string]string

func (files tree) read(t *testing.T) Project {
	t.Helper()
	dir, all := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	return Read(dir, nil)
}

func npm(scripts string) tree { return tree{"package.json": `{"scripts": {` + scripts + `}}`} }

func TestMigrationsAndSeedsAreProposedInTheirOrder(t *testing.T) {
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"a push under another name": {npm(`"db:init": "yarn up", "up": "prisma db push", "migrate": "a"`), "npm run migrate; npm run db:init"},
		"a push without scripts": {
			tree{"drizzle.config.ts": "", "drizzle/0.sql": ""}, "drizzle-kit migrate; drizzle; drizzle-kit push --force",
		},
		"a deep folder, and its copy": {
			tree{"src/main/resources/db/migration/V1__a.sql": "", "target/classes/db/migration/V1__a.sql": ""},
			"src/main/resources/db/migration; target/classes/db/migration",
		},
		"those of a library": {tree{"env/lib/site-packages/a/migrations/1.sql": ""}, ""},
		"TypeORM": {
			tree{"package.json": `{"dependencies": {"typeorm": "1"}}`, "src/config.ts": "", "src/db/index.ts": "new DataSource({})"},
			"typeorm-ts-node-commonjs migration:run -d src/db/index.ts",
		},
		"the configuration of Prisma": {tree{"prisma.config.ts": "({migrations: {seed: 'tsx a.ts'}})"}, "prisma db seed"},
		"fixtures of Django": {
			tree{"manage.py": "", "a/fixtures/x.json": `[{"model": "a.b"}]`, "a/fixtures/event.json": "{}", "b/fixtures/y.yaml": "- model: b.c"},
			"python3 manage.py migrate; python3 manage.py loaddata a/fixtures/x.json b/fixtures/y.yaml",
		},
		"a folder of seeds": {tree{"seeds/1.sql": "", "seeds/2.sql": ""}, "seeds; seeds/1.sql; seeds/2.sql"},

		"Docker in a hook":          {npm(`"migrate": "a", "premigrate": "docker start db", "seed": "a", "postseed": "ssh b"`), ""},
		"Docker in a called script": {npm(`"migrate": "run-s up:*", "up:db": "pnpm db", "db": "docker start db"`), ""},
		"Docker in a prerequisite":  {tree{"Makefile": "migrate: wait\n\ta\nwait: up\nup start:\n\ta\n\n\tdocker start db\n"}, ""},
		"Docker in a variable":      {tree{"Makefile": "D := docker\nRUN = $(D) run\nmigrate:\n\t$(MAKE) up\nup: ; $(RUN) a\n"}, ""},
		"Docker elsewhere, and circles": {
			tree{"Makefile": "A = $(A)\nmigrate: migrate ## without docker\n\tgoose up $(A)\n\nup:\n\tdocker start db\n"}, "make migrate",
		},
	} {
		p := c.files.read(t)
		var ways []string
		for _, m := range p.Migrations(nil) {
			ways = append(ways, m.Command+m.File)
		}
		for _, s := range p.Seeds(nil) {
			ways = append(ways, s.Command+s.File)
		}
		if got := strings.ReplaceAll(strings.Join(ways, "; "), "npx --no-install ", ""); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAGoWorkerOfAnImageRunsFromItsSource(t *testing.T) {
	for build, want := range map[string]string{
		"RUN go build -o api ./cmd/api && \\\n go build -ldflags='-s -w' -o /out/jobs ./cmd/relay": "go run ./cmd/relay -v",
		"RUN go build -tags pg -o /x cmd/relay/main.go\nFROM scratch\nCOPY --from=0 /x ./jobs":     "go run -tags=pg cmd/relay/main.go -v",
		"RUN go build -o . ./cmd/...": "go run ./cmd/jobs -v",
	} {
		plan := tree{
			"Dockerfile": "FROM golang\n" + build, "cmd/relay/main.go": "", "cmd/jobs/main.go": "",
			"compose.yaml": "services: {api: {build: ., ports: ['80:80']}, worker: {build: ., command: ./jobs -v}}",
		}.read(t).Plan([]string{"go", "run", "./cmd/api"}, 80)
		if c := plan.Companions; len(c) != 1 || c[0].Doubt != "" || strings.Join(c[0].Command, " ") != want {
			t.Errorf("%s: %+v, want %s", build, c, want)
		}
	}
}

func TestTheProposedWorkerIsOneOfTheProject(t *testing.T) {
	for want, files := range map[string]tree{
		`python3, "-m", celery, "-A", shop.celery, worker`: {"shop/celery.py": "app = Celery('shop')", "static/worker.js": ""},
		`python3, "-m", celery, "-A", orders, worker`:      {"orders.py": "app = Celery('shop')", "admin.py": "state = celery_state()"},

		"bundle, exec, sidekiq": {"Gemfile": "gem 'sidekiq'"},
		"npm, run, worker":      npm(`"worker": "tsx a.ts"`),
		"go, run, ./cmd/worker": {"cmd/worker/main.go": ""},
		"...":                   {"static/worker.js": ""},

		"go, run, ./cmd/mailer": {"cmd/mailer/main.go": "package main\nvar s = asynq.NewServer(r, c)", "cmd/api/main.go": "package main"},
		"node, src/pay.js": {
			"package.json": "{}", "pay.test.js": "require('bullmq'); new Worker()", "resize.js": "require('worker_threads'); new Worker()",
			"src/pay.js": "const { Worker } = require('bullmq');\nnew Worker('payments', pay);",
		},
	} {
		if got := files.read(t).WorkerLine([]string{"gunicorn"}); got != "companions: [{name: worker, command: ["+want+"]}]" {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
