package target

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// Stated is what the user has said about a service without a target file.
type Stated struct {
	Command   []string
	Port      int      // at which the user reaches it; may be 0
	Allow     []string // as in a target file
	MySQL     bool     // its SQL database is MySQL
	HasTables bool     // the user has named SQL files
	Migrates  bool     // the user has named a command that creates the tables
	Unsealed  bool     // the user has declined the sealed network
	BinDir    string   // of PostgreSQL; may be ""
}

// StatedBy is what a target file says of the same.
func StatedBy(t Target, binDir string) Stated {
	return Stated{
		Command: t.Start.Command, Port: t.Start.Port, Allow: t.Allow, MySQL: t.UsesMySQL(), BinDir: binDir,
		HasTables: t.Schema.File+t.Schema.SQL != "", Migrates: len(t.Schema.Command) > 0, Unsealed: !t.WantsSeal(),
	}
}

// Survey is what a new target file takes from a project's folder. It holds no secret.
type Survey struct {
	Stores     map[string]Store // by address
	Port       int              // of the server; may be 0
	Compose    string           // the service whose variables the server gets; may be ""
	Init       string           // the service with init scripts; may be ""
	Migration  *ProposedProcess // may be nil
	Companions []ProposedProcess
	Lines      []string // for people
}

// ProposedProcess is a command of a Procfile or a Compose file.
type ProposedProcess = project.Process

// Project is for the harness itself. It is what the folder of the service says; empty unless the service is to be sealed,
// or the file names an address, SQS or a Compose service.
func (t Target) Project() project.Project { return t.project }

// startEnv names the source of the variables that the target file sets for the service.
const startEnv = "start.env"

// readProject reads the folder, and checks the names of Compose services.
func (t *Target) readProject() error {
	names := map[string]string{"start.compose": t.Start.Compose, "schema.compose": t.Schema.Compose}
	for i, c := range t.Companions {
		names[fmt.Sprintf("companions[%d].compose", i)] = c.Compose
	}
	maps.DeleteFunc(names, func(_, name string) bool { return name == "" })
	if !t.WantsSeal() && len(names) == 0 && len(t.dialled) == 0 && !t.Starts(aws.SQS) {
		if !t.Running() { // it has declined the seal
			read := project.Read(t.WorkDir(), project.Environ(t.Start.Command))
			t.noteNotRun(read)
			t.unusedSources = read.Sources
		}
		return nil
	}
	t.project = project.Read(t.WorkDir(), project.Environ(t.Start.Command))
	t.noteNotRun(t.project)
	services := []string{t.Start.Compose}
	for _, c := range t.Companions {
		services = append(services, c.Compose)
	}
	t.project.UseServices(services...)
	t.project.AddSource(startEnv, t.Start.Env)
	if t.variables != nil {
		t.project.AddSource(t.EnvFile, t.variables.OfFile())
	}
	t.projectAddresses = t.project.Addresses()
	t.prefersPostgres = t.hasTablesInPostgres()
	for _, field := range slices.Sorted(maps.Keys(names)) {
		if t.Running() {
			return fmt.Errorf("%s: the service runs already; leave it out with url", field)
		}
		if _, err := t.project.Service(names[field]); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
	}
	return nil
}

// noteNotRun finds the processes of a project that the file does not start.
func (t *Target) noteNotRun(p project.Project) {
	if len(t.Start.Command) == 0 {
		return
	}
	started := project.Started{
		Server: project.Process{Command: t.Start.Command, Service: t.Start.Compose}, Port: t.Start.Port,
		Once: [][]string{t.Schema.Command, t.Seed.Command},
	}
	for _, c := range t.Companions {
		started.Companions = append(started.Companions, project.Process{Name: c.Name, Command: c.Command, Service: c.Compose})
	}
	t.project.NotRun = p.Gaps(started)
	t.absent = slices.Concat(t.absent, p.Absent(started))
	slices.Sort(t.absent)
	t.absent = slices.Compact(t.absent)
}

// composeVariables are what start.compose adds to the environment of a process, as NAME=value.
func (t Target) composeVariables() []string {
	s, _ := t.project.Service(t.Start.Compose) // an empty one without the field
	return t.project.Variables(s)
}

// composeVariable is one of them; "" for none.
func (t Target) composeVariable(name string) string {
	for _, assignment := range t.composeVariables() {
		if value, is := strings.CutPrefix(assignment, name+"="); is {
			return value
		}
	}
	return ""
}

// dialledVariables let a sealed service keep its own addresses where the test would set others, as NAME=value.
func (t Target) dialledVariables(a Addresses) []string {
	if _, sealed := a.Launcher.(*launch.Sealed); !sealed || t.outsideSeal {
		return nil
	}
	// For clients of PostgreSQL that have a log-in or a host of their own, and take the rest from here.
	env, name := []string{"PGHOST=127.0.0.1", "PGPORT=5432"}, t.Start.DatabaseEnv
	own := t.project.Lookup(name)
	if slices.ContainsFunc(t.sqliteFiles, func(file string) bool { return strings.Contains(own, filepath.Base(file)) }) {
		env = append(env, name+"="+own)
	}
	_, named := t.Stores[name]
	at := slices.IndexFunc(t.projectAddresses, func(v project.Address) bool { return v.Name == name && !v.Other && v.Scheme != "" })
	if at < 0 || named || slices.Contains([]string{t.MySQL.Env, t.Redis.Env, t.Redis.AddressEnv, t.Start.StoreEnv}, name) {
		return env
	}
	if _, _, listed := t.StoreAt(t.projectAddresses[at].Addr); listed {
		env = append(env, name+"="+cmp.Or(t.composeVariable(name), t.projectAddresses[at].Value))
	}
	return env
}

// usesServerAlone is true for a sealed service that may create roles or databases: it has a program that creates its
// tables, or it knows several databases.
func (t Target) usesServerAlone() bool {
	var names []string
	for _, v := range t.projectAddresses {
		if !v.Other && v.Kind == peer.PostgreSQL && v.Database != "" && len(names) < 2 && !slices.Contains(names, v.Database) {
			names = append(names, v.Database)
		}
	}
	return t.dials(kindPostgres) && (len(t.Schema.Command) > 0 || len(names) > 1)
}

// initScripts are the SQL files that the image of schema.compose would run. Its other scripts are written for a
// container, and could harm this machine.
func (t Target) initScripts() (scripts []sqlschema.Script, err error) {
	s, _ := t.project.Service(t.Schema.Compose) // an empty one without the field
	for _, file := range s.Init {
		if filepath.Ext(file) == ".sql" {
			read, err := sqlschema.Read(file)
			if err != nil {
				return nil, err
			}
			scripts = append(scripts, read...)
		}
	}
	if user, _ := s.User(); SQLRunsInMySQL(t) && len(scripts) > 0 && user != "" { // its scripts may grant rights to it
		create := sqlschema.Script{SQL: "CREATE USER IF NOT EXISTS `" + strings.ReplaceAll(user, "`", "``") + "`;"}
		scripts = slices.Insert(scripts, 0, create)
	}
	return scripts, nil
}
