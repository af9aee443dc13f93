package record

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// usualPorts are those of development servers, by a part of their command.
var usualPorts = []struct {
	command *regexp.Regexp
	port    int
}{
	{regexp.MustCompile(`manage\.py|artisan|uvicorn|gunicorn|fastapi`), 8000},
	{regexp.MustCompile(`\bflask\b`), 5000},
	{regexp.MustCompile(`\b(java|mvnw?|gradlew?)\b`), 8080},
}

// UsualPort is the one on which the developer runs the service, as far as the project tells before its start.
func UsualPort(t target.Target) int {
	const ofMostServers = 3000
	name, settings := t.Start.PortEnv, t.Project()
	if settings.Dir == "" { // a service without the seal has not needed them
		settings = project.Read(t.WorkDir(), project.Environ(t.Start.Command))
	}
	if port := cmp.Or(t.Start.Port, portIn(t.Start.Env[name]), portIn(settings.Lookup(name))); port != 0 {
		return port
	}
	for _, usual := range usualPorts {
		if usual.command.MatchString(strings.Join(t.Start.Command, " ")) {
			return usual.port
		}
	}
	const otherVariables = `(?:[A-Za-z_][\w.\[\]()"']*\s*(?:\|\||\?\?|or)\s*)*`
	withDefault := regexp.MustCompile(`[.{"']` + regexp.QuoteMeta(name) +
		`(?::-?|["'\])]*\s*(?:\|\||\?\?|or|,|\{))\s*` + otherVariables + `["':]*(\d{4,5})\b`)
	for file, line := range project.Lines(t.WorkDir()) {
		if m := withDefault.FindStringSubmatch(line); m != nil && !ofTests.MatchString(file) {
			return cmp.Or(portIn(m[1]), ofMostServers)
		}
	}
	return ofMostServers
}

// portIn is 0 for a text that is no port.
func portIn(text string) int {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int(port)
}
