package project_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestServicesThatTheServerCallsBecomeCompanions(t *testing.T) {
	p := read(t, map[string]string{"compose.yaml": `
services:
  api: {build: ., command: [sh, api], environment: {A: "http://stock:81/v1", B: "localhost:9001", C_HOST: image, ROLE: admin, D: "http://cache"}}
  stock: {build: ., command: [sh, stock], ports: ["81:81"], environment: {A: "tax:50051"}}
  tax: {build: ./tax, command: [sh, tax]}
  prices: {build: ., command: [sh, prices], ports: ["9001:80"]}
  image: {build: ./image}
  admin: {build: ., command: [sh, admin], ports: ["82:82"]}
  cache: {image: varnish}`})
	var got []string
	for _, c := range p.Plan([]string{"sh", "api"}, 0).Companions {
		got = append(got, fmt.Sprintf("%s in %q runs: %v", c.Name, c.Dir, c.Doubt == ""))
	}
	want := []string{
		`image in "image" runs: false`, `prices in "" runs: true`, `stock in "" runs: true`, `tax in "tax" runs: true`,
		`admin in "" runs: false`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestServicesInSubfoldersAreFoundFromTheTop(t *testing.T) {
	p := read(t, map[string]string{"compose.yaml": `
services:
  api: {build: ./api, ports: ["80:80"]}
  web: {build: ./web}
  worker: {build: ./worker}`})
	for command, want := range map[string]string{"./api/api": "api", "npm --prefix api start": "api", "node rapid/api.js": ""} {
		plan := p.Plan(strings.Fields(command), 80)
		worker := plan.Companions[len(plan.Companions)-1]
		if plan.Service.Name != want || !strings.Contains(worker.Doubt, "dir: worker") {
			t.Errorf("%s: %+v", command, plan)
		}
	}
}

func TestAWorkerWithoutACommandGetsThatOfItsDockerfile(t *testing.T) {
	p := read(t, map[string]string{
		"compose.yaml": `
services:
  api: {build: ., ports: ["80:80"]}
  jobs: {build: {context: ., target: jobs}}
  queue: {build: .}
  worker: {build: {context: ., dockerfile: Dockerfile.worker}}`,
		"Dockerfile":        "FROM a AS jobs\nENTRYPOINT [\"sh\"]\nCMD [\"jobs.sh\"]\nFROM a\nCMD [\"sh\", \"api.sh\"]\n",
		"Dockerfile.worker": "FROM a\nCMD old\nFROM b\n# CMD other\ncmd sh \\\n  work.sh\n",
	})
	var got []string
	for _, c := range p.Plan([]string{"sh", "api.sh"}, 80).Companions {
		got = append(got, fmt.Sprint(c.Name, c.Command, c.Doubt == ""))
	}
	if want := []string{"jobs[sh jobs.sh] true", "queue[sh api.sh] false", "worker[sh work.sh] true"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
