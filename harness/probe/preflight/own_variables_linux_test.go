//go:build live

package preflight

import (
	"strings"
	"testing"
)

func TestTheVariableIsTakenBackOnlyForADatabaseOfTheUser(t *testing.T) {
	inFile, inServer := Reached{Progress: Served, UsesFile: true}, Reached{Progress: Served, UsesServer: true}
	inMemory, lacks := Reached{Progress: Served}, Reached{Progress: LacksTables, UsesServer: true}
	wipes := Reached{Progress: Served, UsesServer: true, Wipes: true}
	schema := map[string]string{"schema.sql": ""}
	both := map[string]string{"schema.sql": "", "dev.db": "SQLite format 3\x00" + strings.Repeat("\x00", 4080)}
	for name, c := range map[string]struct {
		files       map[string]string
		lines, want string
		reaches     map[string]Reached
	}{
		"it lacks the driver":        {schema, "", "none", map[string]Reached{"none": inFile}},
		"it works with both":         {both, "", "none", map[string]Reached{"": inServer, "none": inFile}},
		"its file has the tables":    {both, "", "none", map[string]Reached{"": lacks, "schema.sql": inServer, "none": inFile}},
		"it relies on the variable":  {both, "", "schema.sql", map[string]Reached{"": lacks, "schema.sql": inServer}},
		"it falls back on a fake":    {nil, "", "", map[string]Reached{"": lacks, "none": inMemory}},
		"it makes the start wipe":    {nil, "", "none", map[string]Reached{"": wipes, "none": inServer}},
		"each start wipes":           {nil, "", "", map[string]Reached{"": wipes, "none": wipes}},
		"it wipes, or uses a fake":   {nil, "", "", map[string]Reached{"": wipes, "none": inMemory}},
		"the user states the server": {both, "schema: {file: schema.sql}\n", "schema.sql", map[string]Reached{"none schema.sql": inFile}},
		"the user sets the variable": {map[string]string{".env": "DATABASE_URL=postgres://localhost/a"}, "", "", map[string]Reached{"none": inFile}},
	} {
		s := searchIn(t, c.lines, c.files, c.reaches)
		run(t, s)
		if got := nameOf(s.Best); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestThePortIsTakenBackOnlyIfThatEndsAClash(t *testing.T) {
	served, clash := Reached{Progress: Served}, Reached{Progress: Served, PortClash: true}
	for name, c := range map[string]struct {
		with, without Reached
		want          string
	}{
		"the wrong server has it": {Reached{Progress: Refused, PortClash: true}, served, "none"},
		"the other server ends":   {clash, served, "none"},
		"a debugger clashes":      {clash, clash, "PORT"},
		"it needs the variable":   {clash, Reached{}, "PORT"},
		"nothing clashes":         {served, served, "PORT"},
	} {
		s := searchIn(t, "", nil, map[string]Reached{"": c.with})
		s.Try = func(tried Candidate) Reached {
			return map[string]Reached{"PORT": c.with, "none": c.without}[tried.Target.Start.PortEnv]
		}
		if run(t, s); s.Best.Target.Start.PortEnv != c.want {
			t.Errorf("%s: the variable is %s", name, s.Best.Target.Start.PortEnv)
		}
	}
}
