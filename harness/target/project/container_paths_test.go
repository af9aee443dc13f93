package project_test

import (
	"strings"
	"testing"
)

func TestAWorkerGetsThePathsOfTheProjectForThoseOfItsContainer(t *testing.T) {
	for name, c := range map[string]struct{ dockerfile, worker, dir, command string }{
		"a volume":          {"", "volumes: [./lib:/code], command: sh /code/jobs.sh", "", "sh ./lib/jobs.sh"},
		"the whole project": {"WORKDIR /app\nCOPY . .", "command: sh /app/lib/jobs.sh --in=/app/etc", "", "sh ./lib/jobs.sh --in=./etc"},
		"a subfolder":       {"WORKDIR /a\nCOPY lib .\nCOPY etc /b", "command: sh jobs.sh /b/jobs.sh", "lib", "sh jobs.sh ../etc/jobs.sh"},
		"several folders":   {"WORKDIR /a\nCOPY . .\nCOPY etc .", "command: sh lib/jobs.sh", "", "sh lib/jobs.sh"},
		"one file":          {"COPY lib/jobs.sh /opt/", "command: sh /opt/jobs.sh /opt", "", "sh ./lib/jobs.sh /opt"},
		"a hidden copy":     {"COPY lib /a", "volumes: [./etc:/a], command: sh /a/jobs.sh", "", "sh ./etc/jobs.sh"},
		"a script":          {"COPY lib /a", `command: [sh, -c, "cd /a && sh jobs.sh"]`, "", "sh -c cd ./lib && sh jobs.sh"},
		"the image's own":   {"COPY . .", "volumes: [/usr:/u], command: /bin/sh /etc /u", "", "/bin/sh /etc /u"},
	} {
		p := read(t, map[string]string{
			"Dockerfile": "FROM base\n" + c.dockerfile, "lib/jobs.sh": "", "etc/jobs.sh": "",
			"compose.yaml": "services: {api: {build: ., image: shop, ports: ['80:80']}, worker: {image: shop, " + c.worker + "}}",
		})
		got := p.Plan([]string{"serve"}, 80).Companions
		if len(got) != 1 || got[0].Doubt != "" || got[0].Dir != c.dir || strings.Join(got[0].Command, " ") != c.command {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAVariableGetsThePathOfTheProjectOrKeepsItsDefault(t *testing.T) {
	p := read(t, map[string]string{"etc/shop.toml": "", "compose.yaml": `services: {api: {build: ., volumes: [./etc:/shop-etc, notes:/shop-notes],
  environment: {A: /shop-etc/shop.toml, B: /shop-notes/notes.db, C: /api/v1}}}
volumes: {notes: {}}`})
	service, err := p.Service("api")
	if got, want := strings.Join(p.Variables(service), " "), "A="+p.Dir+"/etc/shop.toml C=/api/v1"; err != nil || got != want {
		t.Errorf("%s, want %s: %v", got, want, err)
	}
}
