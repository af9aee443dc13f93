package project

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// Service is a service of the Compose file.
type Service struct {
	Name     string
	Hosts    []string // by which other services reach it; the first is Name
	Image    string   // without its registry, owner and tag, such as postgres
	Version  string   // the numbers with which its tag begins; may be ""
	Own      bool     // it runs the code of the project's folder
	Aside    bool     // it is Own, but its command may be meant for another folder
	Folder   string   // from which it is built, relative to the project's; may be ""
	Optional bool     // only a profile starts it that COMPOSE_PROFILES does not name
	Idle     bool     // it has no replica
	Replicas int      // as the file states them; 0 if it does not
	Awaited  bool     // another service waits for its end
	Command  []string // with its entrypoint; none if it has only that of its image
	OfImage  []string // the command in its Dockerfile; may be none
	Needs    []string // the services that start before it
	Env      map[string]string
	Ports    []Port
	Init     []string // the files that its image runs in an empty database, in their order

	dockerfile string // relative to the project's folder; may be ""
	container  container
}

// Port is a port of a container.
type Port struct {
	Inside    int
	Published int // 0 if it is not, or by chance
}

// readCompose reads the Compose file of the folder, or else the nearest one above that has a service with its code.
func (p *Project) readCompose(inherited map[string]string) {
	here := composeVariables(p.Dir, inherited)
	for files, above := range composeFiles(p.Dir, here) {
		known := here
		if dir := filepath.Dir(files[0]); dir != p.Dir { // Compose reads the .env beside the file too
			known = composeVariables(dir, here)
		}
		p.ComposeFile = p.relative(files[0])
		loaded, err := loadCompose(files, known)
		if err != nil {
			p.problem(p.ComposeFile, errors.New(err.Error())) // also if a file that it includes does not exist
			return
		}
		uses := map[string]use{}
		for name, c := range loaded.Services {
			uses[name] = p.useBy(c, readStage(c.Build))
		}
		if !above || slices.ContainsFunc(slices.Collect(maps.Values(uses)), func(u use) bool { return u != unused }) {
			p.addServices(loaded.Services, uses, known)
			return
		}
		p.note("%s is left out, because none of its services is built from this folder or mounts it.", p.ComposeFile)
		p.ComposeFile = ""
	}
}

func (p *Project) addServices(all types.Services, uses map[string]use, known map[string]string) {
	envFiles := map[types.EnvFile]map[string]string{} // many services share one
	built := map[string]use{}                         // by image
	awaited := map[string]bool{}
	for name, c := range all {
		if c.Image != "" {
			built[c.Image] = max(built[c.Image], uses[name])
		}
		for name, d := range c.DependsOn {
			awaited[name] = awaited[name] || d.Condition == types.ServiceConditionCompletedSuccessfully
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s, u := p.service(name, all[name], known, envFiles), max(uses[name], built[all[name].Image])
		s.Own, s.Aside, s.Awaited = u != unused, u == held, awaited[name]
		s.container = containerOf(all[name], readStage(buildOf(all[name], all)))
		p.Services = append(p.Services, s)
	}
}

// composeVariables are those that Compose fills in: some that are given, and those of the .env in a folder.
func composeVariables(dir string, given map[string]string) map[string]string {
	known := map[string]string{}
	file, _ := variables.Compose.Read(filepath.Join(dir, ".env"), lookupIn(given)) // Read reports it
	maps.Copy(known, file.Values)
	maps.Copy(known, given)
	return known
}

func loadCompose(files []string, known map[string]string) (*types.Project, error) {
	var size composeSize
	var configs []types.ConfigFile
	for _, file := range files {
		text, err := size.read(file)
		if err != nil {
			return nil, err
		}
		configs = append(configs, types.ConfigFile{Filename: file, Content: []byte(text + "\n")})
	}
	first := interpolation{unset: map[string]bool{}}
	loaded, err := first.load(configs, known)
	if err == nil || len(first.unset) == 0 {
		return loaded, err
	}
	second := interpolation{unset: map[string]bool{}, fillsMounts: true}
	if loaded, again := second.load(configs, known); again == nil {
		return loaded, nil
	}
	return nil, fmt.Errorf("%.80s is not set, and then: %w", strings.Join(slices.Sorted(maps.Keys(first.unset)), ", "), err)
}

// interpolation fills the variables into Compose files.
type interpolation struct {
	budget      variables.Budget
	unset       map[string]bool // variables without a value or a default
	fillsMounts bool            // a mount such as ${GOPATH}:/go gets an empty source if its variable is unset
}

func (i *interpolation) load(files []types.ConfigFile, known map[string]string) (loaded *types.Project, err error) {
	defer func() { // the library trusts its schema, which refuses files that we can use
		if recover() != nil {
			err = errors.New("a field has the wrong type; docker compose config shows which")
		}
	}()
	variables.Silence()
	details := types.ConfigDetails{WorkingDir: filepath.Dir(files[0].Filename), ConfigFiles: files, Environment: known}
	return loader.LoadWithContext(context.Background(), details, func(o *loader.Options) {
		o.SetProjectName("project", true)
		o.SkipValidation, o.SkipConsistencyCheck, o.SkipResolveEnvironment, o.SkipResolveLabels = true, true, true, true
		o.Profiles = []string{"*"}
		o.Interpolate.Substitute = i.substitute
	})
}

// withoutDefault matches $NAME and ${NAME}, and also $$, which is neither.
var withoutDefault = regexp.MustCompile(`\$\$|\$([A-Za-z_]\w*)|\$\{(\w+)\}`)

func (i *interpolation) substitute(text string, lookup template.Mapping) (filled string, err error) {
	text = required.ReplaceAllString(text, "$1}")
	for _, m := range withoutDefault.FindAllStringSubmatch(text, -1) {
		if value, _ := lookup(m[1] + m[2]); value == "" && m[0] != "$$" {
			i.unset[m[1]+m[2]] = true
		}
	}
	err = i.budget.Expand(text, dotenv.LookupFn(lookup), func(lookup dotenv.LookupFn) (err error) {
		filled, err = template.Substitute(text, template.Mapping(lookup))
		return err
	})
	if i.fillsMounts && filled != text && strings.HasPrefix(filled, ":/") {
		filled = os.DevNull + filled
	}
	return filled, err
}

// required matches ${NAME:?message}. A missing secret must not hide the rest of the file.
var required = regexp.MustCompile(`(\$\{\w+):?\?[^{}]*\}`)

// use is what a service has to do with the project's folder.
type use int

const (
	unused   use = iota
	held         // its code is in the container, but the command may be meant for another folder
	workedIn     // the command runs in it
)

func (p *Project) useBy(c types.ServiceConfig, image stage) use {
	if len(initScripts(c)) > 0 {
		return unused
	}
	in := containerOf(c, image)
	isWorkdir := func(m mount) bool {
		inside, err := filepath.Rel(m.source, p.Dir)
		return err == nil && filepath.IsLocal(inside) && path.Join(m.target, inside) == in.workdir
	}
	switch {
	case c.Build != nil && filepath.Clean(c.Build.Context) == p.Dir, slices.ContainsFunc(in.mounts, isWorkdir):
		return workedIn
	case c.Build == nil: // such as a web server that shows the files
		return unused
	}
	// A service with a folder of its own may mount this one for its files.
	inside, err := filepath.Rel(c.Build.Context, p.Dir)
	if err == nil && filepath.IsLocal(inside) &&
		(filepath.Dir(dockerfileOf(c.Build)) == p.Dir || slices.ContainsFunc(bindMounts(c), func(m mount) bool { return m.source == p.Dir })) {
		return held
	}
	return unused
}

// tagVersion also takes tags such as pg16 and 16.4-alpine.
var tagVersion = regexp.MustCompile(`(?:^v?|pg)(\d+(?:\.\d+)?)`)

func (p *Project) service(name string, c types.ServiceConfig, known map[string]string, envFiles map[types.EnvFile]map[string]string) Service {
	profiles := strings.Fields(strings.ReplaceAll(known[consts.ComposeProfiles], ",", " "))
	s := Service{Name: name, Optional: !c.HasProfile(profiles), Env: map[string]string{}, Init: initScripts(c)}
	if c.Scale != nil || c.Deploy != nil && c.Deploy.Replicas != nil {
		s.Replicas = max(c.GetScale(), 0)
	}
	s.Idle, s.Needs = c.GetScale() == 0, slices.Sorted(maps.Keys(c.DependsOn))
	s.Hosts = []string{name, c.ContainerName, c.Hostname}
	for _, network := range c.Networks {
		if network != nil {
			s.Hosts = append(s.Hosts, network.Aliases...)
		}
	}
	s.Hosts = slices.DeleteFunc(s.Hosts, func(host string) bool { return host == "" })
	if image, _, _ := strings.Cut(c.Image, "@"); image != "" {
		var tag string
		s.Image, tag, _ = strings.Cut(path.Base(image), ":")
		if all := tagVersion.FindAllStringSubmatch(tag, -1); all != nil {
			s.Version = all[len(all)-1][1]
		}
	}
	s.Command = slices.Concat([]string(c.Entrypoint), []string(c.Command))
	for _, file := range c.EnvFiles {
		if _, read := envFiles[file]; !read {
			envFiles[file] = p.readServiceEnvFile(file, known)
		}
		maps.Copy(s.Env, envFiles[file])
	}
	if c.Build != nil {
		s.Folder, s.OfImage = p.relative(c.Build.Context), readStage(c.Build).command()
		s.dockerfile = p.relative(dockerfileOf(c.Build))
	}
	for variable, value := range c.Environment {
		if value != nil {
			s.Env[variable] = *value
		} else if inherited, found := known[variable]; found {
			s.Env[variable] = inherited
		}
	}
	for _, port := range c.Ports {
		published, _ := strconv.Atoi(port.Published) // a range stays 0
		s.Ports = append(s.Ports, Port{Inside: int(port.Target), Published: published})
	}
	return s
}

func (p *Project) readServiceEnvFile(file types.EnvFile, known map[string]string) map[string]string {
	name, dialect := p.relative(file.Path), variables.Compose
	if file.Format == "raw" {
		dialect = variables.ComposeRaw
	}
	if _, err := os.Stat(file.Path); errors.Is(err, fs.ErrNotExist) && bool(file.Required) {
		p.note("The env_file %s of %s does not exist, so its variables are left out.", name, p.ComposeFile)
	}
	return p.skim(name, file.Path, dialect, known)
}

// initFolder is where the images of PostgreSQL, MySQL, MariaDB and MongoDB look for scripts.
const initFolder = "/docker-entrypoint-initdb.d"

func initScripts(c types.ServiceConfig) (files []string) {
	byName := map[string]string{}
	for _, v := range c.Volumes {
		switch target := path.Clean(v.Target); {
		case v.Type != types.VolumeTypeBind:
		case target == initFolder:
			entries, _ := os.ReadDir(v.Source) // Docker would create it empty
			for _, e := range entries {
				if !e.IsDir() {
					byName[e.Name()] = filepath.Join(v.Source, e.Name())
				}
			}
		case path.Dir(target) == initFolder:
			if info, err := os.Stat(v.Source); err == nil && info.Mode().IsRegular() {
				byName[path.Base(target)] = v.Source
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if initScript.MatchString(name) {
			files = append(files, byName[name])
		}
	}
	return files
}

var initScript = regexp.MustCompile(`\.(sh|js|sql(\.(gz|xz|bz2|zst))?)$`)

// Service returns a service of the Compose file. The error says what to write.
func (p Project) Service(name string) (Service, error) {
	var names []string
	for _, s := range p.Services {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	if p.ComposeFile == "" {
		return Service{}, errors.New("the folder has no Compose file; leave it out")
	}
	if at := slices.IndexFunc(p.Problems, func(line string) bool { return strings.HasPrefix(line, p.ComposeFile) }); at >= 0 {
		return Service{}, fmt.Errorf("%s; correct it", p.Problems[at])
	}
	return Service{}, fmt.Errorf("%s has no service %q; write one of %s", p.ComposeFile, name, strings.Join(names, ", "))
}

// Variables are what a service of the Compose file adds to the environment of a process on this machine, as
// NAME=value. A value that is meant for this machine comes before one for the container.
func (p Project) Variables(s Service) (env []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		value, applies := p.localValue(s.container, s.Env[name])
		for _, source := range slices.Backward(p.Sources) {
			if here := source.Values[name]; here != "" && !source.Other && source.Name != p.ComposeFile {
				value, applies = here, true
			}
		}
		if applies {
			env = append(env, name+"="+value)
		}
	}
	return env
}
