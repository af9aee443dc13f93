package dialled

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Survey finds the stores and the processes of a service. It asks the installed servers for their versions, and runs
// nothing of the project. unguarded says why a command could do harm: then it is only proposed, since the user has not
// asked for it.
func (d *Directory) Survey(ctx context.Context, r target.Stated, unguarded func(command []string) string) target.Survey {
	return d.survey(ctx, r, unguarded).Survey
}

// Differences are the lines of Survey that a target file does not show, such as another version of a server.
func (d *Directory) Differences(ctx context.Context, r target.Stated, unguarded func(command []string) string) []string {
	s := d.survey(ctx, r, unguarded)
	return slices.DeleteFunc(s.Lines, func(line string) bool { return slices.Contains(s.shown, line) })
}

func (d *Directory) survey(ctx context.Context, r target.Stated, unguarded func(command []string) string) (s survey) {
	plan := d.project.Plan(r.Command, r.Port)
	doubt := func(p *project.Process) {
		if p != nil && p.Doubt == "" {
			if p.Doubt = cmp.Or(unguarded(p.Command), unguarded(r.Command)); r.Unsealed {
				p.Doubt = "the service is not sealed"
			}
		}
	}
	doubt(plan.Migration)
	for i := range plan.Companions {
		doubt(&plan.Companions[i])
	}
	s.Survey = target.Survey{Stores: map[string]target.Store{}, Port: plan.Port, Companions: plan.Companions, Lines: slices.Clone(d.project.Problems)}
	if len(plan.Service.Env) > 0 {
		s.Compose = plan.Service.Name
		s.repeat("The service gets the variables of %s in %s.", s.Compose, d.project.ComposeFile)
	}
	for _, other := range d.project.Services {
		serves := slices.ContainsFunc(other.Ports, func(p project.Port) bool { return p.Published == r.Port && r.Port != 0 })
		if serves && other.Folder != "" && !other.Own && plan.Service.Name == "" {
			s.say("The variables of %s in %s are left out, because it is built from %s. If it is your service, run Idemstorm there.",
				other.Name, d.project.ComposeFile, other.Folder)
		}
	}
	unusedSQL := d.named(peer.MySQL)
	if r.MySQL || d.prefersMySQL() {
		unusedSQL = d.named(peer.PostgreSQL)
	}
	for _, kind := range d.kinds() {
		if kind != unusedSQL {
			d.surveyStore(ctx, &s, kind, r)
		}
	}
	d.surveyUnknown(&s, r)
	d.surveyQueues(&s, r)
	if !r.HasTables && !r.MySQL && !r.Unsealed && unguarded(r.Command) == "" {
		d.surveyFile(&s)
	}
	if m := plan.Migration; m != nil && !r.HasTables && !r.Migrates {
		s.Migration = m
		s.sayProcess(*m, "creates the tables")
	} else if m != nil && !project.Migrates(*m) {
		s.Companions = append(s.Companions, *m) // it has a doubt, so it is only named
	}
	others := len(s.Lines)
	for _, c := range s.Companions {
		s.sayProcess(c, "runs beside the service")
	}
	s.shown = append(s.shown, s.Lines[others:]...) // Project.Gaps names those that do not run
	return s
}

// surveyFile lets a service keep a DATABASE_URL that names a file.
func (d *Directory) surveyFile(s *survey) {
	for _, driver := range d.drivers {
		if !driver.InFiles {
			continue
		}
		if path := driver.FileIn(d.project.Lookup("DATABASE_URL")); path != "" {
			if path = filepath.Clean(path); filepath.IsLocal(path) {
				path = "./" + path
			}
			s.Stores[path] = target.Store{Kind: driver.Name}
			s.say("The service keeps its DATABASE_URL, and gets a copy of %s.", path)
		}
	}
}

type survey struct {
	target.Survey
	shown []string // the lines that only repeat what the target file shows
}

// repeat says such a line.
func (s *survey) repeat(format string, args ...any) {
	s.say(format, args...)
	s.shown = append(s.shown, fmt.Sprintf(format, args...))
}

func (s *survey) say(format string, args ...any) {
	if line := fmt.Sprintf(format, args...); !slices.Contains(s.Lines, line) {
		s.Lines = append(s.Lines, line)
	}
}

func (s *survey) sayProcess(p project.Process, does string) {
	if p.Command == nil {
		s.say("%s in %s is not run: %s.", p.Name, p.Source, p.Doubt)
	} else if p.Doubt != "" {
		s.say("%s in %s is not run: %s. If the service needs it, remove its # in the target file.", p.Name, p.Source, p.Doubt)
	} else {
		s.repeat("%s in %s %s: %s", p.Name, p.Source, does, strings.TrimPrefix(strings.Join(p.Command, " "), "sh -c "))
	}
}

// kinds are those that a URL or an image names.
func (d *Directory) kinds() (kinds []Kind) {
	for _, a := range d.addresses {
		if kind := d.silent[a.Addr]; !a.Other && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	for _, s := range d.project.Services {
		if _, kind := d.listens(s); !s.Optional && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return slices.DeleteFunc(kinds, func(kind Kind) bool { return kind.Title == "" })
}

// prefersMySQL is true if the strongest source with an SQL database names MySQL. The shell may be that of another project.
func (d *Directory) prefersMySQL() bool {
	strength := func(title string) (most int) {
		for _, a := range d.Logins(title) {
			switch {
			case a.Other:
			case a.Name == "DATABASE_URL" && a.Value == d.project.Lookup(a.Name):
				most = max(most, 4)
			case a.Source == project.Environment:
				most = max(most, 1)
			case a.Name == "":
				most = max(most, 2)
			default:
				most = max(most, 3)
			}
		}
		return most
	}
	return strength(peer.MySQL) > strength(peer.PostgreSQL)
}

func (d *Directory) surveyStore(ctx context.Context, s *survey, kind Kind, r target.Stated) {
	all := d.of(kind)
	allowed, listed := map[string]bool{}, map[string]bool{}
	for _, a := range all {
		allowed[a.Addr] = allowed[a.Addr] || a.In(r.Allow)
	}
	logins := slices.DeleteFunc(all, func(a project.Address) bool { return a.Other || allowed[a.Addr] })
	hasVariable := slices.ContainsFunc(logins, func(a project.Address) bool { return a.Name != "" })
	var addrs, places []string
	for _, a := range logins {
		if addr := target.StoreAddress(a.Addr); (a.Name != "" || !hasVariable) && !listed[addr] {
			addrs, listed[addr] = append(addrs, addr), true
			places = append(places, fmt.Sprintf("%s (%s)", addr, strings.TrimPrefix(a.Name+" in "+a.Source, " in ")))
		}
	}
	if len(addrs) == 0 {
		return
	}
	at := kind.Title + " at " + strings.Join(places, " and ")
	driver := d.driverOf(kind)
	installed, missing := installedVersion(ctx, driver, r.BinDir)
	switch {
	case kind.Driver == "":
		s.say("%s: Idemstorm has no such store, and refuses connections to it (idemstorm help stores).", at)
		return
	case missing && !driver.SQL && !hasVariable && !driver.Server(r.BinDir).CanGet():
		s.say("%s: its server is not installed, which matters only if the service connects to it.", at)
		return
	}
	say := s.say
	if d.Reach == BySeal {
		say = s.repeat
	}
	say("%s: %s.", at, d.promise(driver, logins, len(addrs)))
	for i, addr := range addrs {
		entry := target.Store{Kind: kind.Driver}
		if i == 0 && driver.NamesDatabase {
			entry.Database = MainDatabase(logins, "DATABASE_URL")
			if at := slices.IndexFunc(logins, func(a project.Address) bool { return a.Name == "" }); at >= 0 {
				entry.Database = cmp.Or(entry.Database, logins[at].Database) // the init scripts expect it
			}
		}
		s.Stores[addr] = entry
	}
	for _, service := range d.project.Services {
		if _, found := d.listens(service); found == kind && !service.Optional {
			d.surveyImage(s, service, kind, installed, r)
		}
	}
}

// surveyQueues adds the simulated SQS if a variable holds the URL of a queue. Without a seal, nothing else would.
func (d *Directory) surveyQueues(s *survey, r target.Stated) {
	at := slices.IndexFunc(d.addresses, func(a project.Address) bool { return !a.Other && !a.In(r.Allow) && aws.HasQueue(a.Value) })
	simulation := target.Store{Kind: aws.SQS}
	sameKind := func(e target.Store) bool { return e.Kind == simulation.Kind }
	if at >= 0 && !slices.ContainsFunc(slices.Collect(maps.Values(s.Stores)), sameKind) {
		s.Stores[aws.SQSEndpoint] = simulation
		s.say("Amazon SQS (%s in %s): a simulation takes its place.", d.addresses[at].Name, d.addresses[at].Source)
	}
}

func (d *Directory) surveyImage(s *survey, service project.Service, kind Kind, installed install.Version, r target.Stated) {
	if d.staysUnlike(service, d.driverOf(kind), installed, r.BinDir) {
		s.say("%s has %s; the test uses the installed %s.", d.project.ComposeFile,
			strings.TrimSpace(service.Image+" "+service.Version), installed)
	}
	isSQL := d.driverOf(kind).SQL
	if r.HasTables && isSQL {
		return
	}
	var run, left []string
	for _, file := range service.Init {
		if isSQL && cmp.Or(s.Init, service.Name) == service.Name && filepath.Ext(file) == ".sql" {
			s.Init, run = service.Name, append(run, filepath.Base(file))
		} else {
			left = append(left, filepath.Base(file))
		}
	}
	if len(run) > 0 {
		s.repeat("Init scripts of %s: %s.", service.Name, strings.Join(run, ", "))
	}
	if len(left) > 0 {
		s.say("Not run: %s of %s. If the service needs it, name a command that does the same with --migrate.", strings.Join(left, ", "), service.Name)
	}
}

// staysUnlike is true if an image has another product or major version than the installed server, and the test will not
// try to get it.
func (d *Directory) staysUnlike(image project.Service, driver store.Driver, installed install.Version, binDir string) bool {
	if installed.Product == "" {
		return false
	}
	server := driver.Server(binDir)
	isStated := binDir != "" && filepath.Dir(server.Find()) == filepath.Clean(binDir)
	if !isStated && !installed.Covers(ImageVersion(d.project, server)) {
		return false
	}
	for _, product := range append([]string{server.Title}, server.Forks...) {
		if strings.EqualFold(product, image.Image) && product != installed.Product {
			return true
		}
	}
	return image.Version != "" && server.VersionIn(image.Version).Major() != installed.Major()
}

// installedVersion is zero for a kind that is not asked.
func installedVersion(ctx context.Context, driver store.Driver, binDir string) (v install.Version, missing bool) {
	if driver.Server == nil {
		return v, false
	}
	server := driver.Server(binDir)
	path := server.Find()
	return server.VersionOf(ctx, path), path == ""
}
