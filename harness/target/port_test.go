package target

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target/project"
)

func TestOnlyASinglePortCountsAsNamed(t *testing.T) {
	for _, c := range []struct {
		command string
		compose []project.Port
		want    int
	}{
		{"php -S localhost:8000", []project.Port{{Inside: 80}}, 8000},
		{"serve", []project.Port{{Inside: 8080, Published: 80}}, 8080},
		{"serve", []project.Port{{Inside: 8080}, {Inside: 9090}}, 0},
		{"serve --profiler :6060", nil, 0},
		{"serve -a :8080 -b :9090", nil, 0},
	} {
		var service Target
		service.Start.Command, service.Start.Compose = strings.Fields(c.command), "api"
		service.project.Services = []project.Service{{Name: "api", Ports: c.compose}}
		if got := service.namedPort(); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
