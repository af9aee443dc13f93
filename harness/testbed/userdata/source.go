// Package userdata finds and reads what the field data of a target file names: the developer's own stores, a server or
// a dump. It only reads.
package userdata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Dev stands for the stores that the settings of the project name.
const Dev = "dev"

// Source is one server or file.
type Source struct {
	Name     string // for people; it has no secret
	Driver   store.Driver
	Dialled  string // the address at which the service expects it; "" for the first store of its kind
	Database string // that the settings of the service name; "" for a source that the user has named
	User     string // as whom the service logs in, if its settings tell
	Rival    string // an env file that names another one; "" for none
	File     string // the path of a dump, or of the database of an embedded store

	isSpare bool // only the Compose file has it, and no setting of the service
	isWhole bool // one URL has its user, password and database
	origin  store.Origin

	lacksPassword bool // PasswordVariable would be taken
}

// SeemsUnused reports whether the error of its copy says that a source does not run, which no setting names either.
func (s Source) SeemsUnused(err error) bool { return s.isSpare && errors.Is(err, errNoAnswer) }

// LeftOut is a store that Dev has not taken.
type LeftOut struct {
	Why     string
	IsNamed bool // by a setting of the service; otherwise only the Compose file has it, and it may be unused
}

// Sources lists those of a target. A URL or a dump replaces what Dev finds of its kind.
func (c *Copies) Sources(ctx context.Context, t target.Target) (list []Source, leftOut []LeftOut, _ error) {
	has := func(list []Source, d store.Driver) bool {
		return slices.ContainsFunc(list, func(s Source) bool { return s.Driver.Name == d.Name })
	}
	for _, entry := range t.Data {
		if entry == Dev {
			continue
		}
		s, err := c.named(ctx, t, entry)
		if err != nil {
			return nil, nil, err
		}
		if has(list, s.Driver) {
			return nil, nil, fmt.Errorf("%s is the second source for %s; keep one", s.Name, s.Driver.Title)
		}
		list = append(list, s.forService(t))
	}
	if stated := list; slices.Contains(t.Data, Dev) {
		var own []Source
		own, leftOut = developers(t, func(d store.Driver) bool { return !has(stated, d) })
		list = append(list, own...)
	}
	return list, leftOut, nil
}

// Offer names the stores that Dev would copy for a target that starts without data; "" for none.
func Offer(t target.Target) string {
	if len(t.Data) > 0 || t.Running() || t.PathArgument() == "" {
		return ""
	}
	own, _ := developers(t, func(store.Driver) bool { return true })
	var names []string
	for _, s := range own {
		names = append(names, s.Name)
	}
	return strings.Join(names, " and ")
}

func projectOf(t target.Target) project.Project {
	if p := t.Project(); p.Dir != "" {
		return p
	}
	return project.Read(t.WorkDir(), project.Environ(t.Start.Command))
}

// forService adds what the settings of the service say to a source that the user has named.
func (s Source) forService(t target.Target) Source {
	if slices.Contains(t.Data, Dev) {
		s = s.withOwnPassword()
	}
	settings, login := dialled.NewDirectory(projectOf(t), drivers.All), s.Login()
	password, _ := settings.PasswordOf(s.Driver.Title, login.Addr, login.User)
	if password != "" && login.Password == "" && slices.Contains(t.Data, Dev) {
		s.origin.URL.User = url.UserPassword(login.User, password)
		s.lacksPassword = false
	}
	for _, own := range settings.OwnStores(t) {
		if own.Driver.Name == s.Driver.Name {
			s.User, s.origin.Wanted = own.Login.User, own.Login.Database
		}
	}
	return s
}

func developers(t target.Target, wanted func(store.Driver) bool) (list []Source, leftOut []LeftOut) {
	p := projectOf(t)
	for _, own := range dialled.NewDirectory(p, drivers.All).OwnStores(t) {
		s := atServer(own.Driver, own.Login, cmp.Or(own.Here, own.Login.Addr))
		s.Dialled, s.Database, s.User = own.Login.Addr, own.Login.Database, own.Login.User
		s.Rival, s.isSpare = p.Rival(own.Login.Name), own.Login.Name == ""
		s.isWhole = strings.Contains(own.Login.Value, "@") && own.Login.Password != "" && own.Login.Database != ""
		s.Name += " (" + strings.TrimPrefix(own.Login.Name+" in "+own.Login.Source, " in ") + ")"
		if wanted(own.Driver) && own.Here == "" {
			why := s.Name + " has no address on this machine, so dev does not copy it; give --data its URL or a dump"
			leftOut = append(leftOut, LeftOut{why, own.Login.Name != ""})
		} else if wanted(own.Driver) {
			list = append(list, s)
		}
	}
	for variable := range GivenFiles(t) {
		path := inFolder(p.Dir, fileIn(p.Lookup(variable)))
		if d := embedded(path); d.InFiles && wanted(d) {
			list = append(list, Source{Name: filepath.Base(path) + " (" + variable + ")", Driver: d, Dialled: variable, File: path})
		}
	}
	return list, leftOut
}

var inDataDir = regexp.MustCompile(`\{\{data_dir\}\}/([^?;\s]+)`)

// GivenFiles are the files in {{data_dir}} whose paths the service gets, by variable.
func GivenFiles(t target.Target) map[string]string {
	files := map[string]string{}
	for variable, value := range t.Start.Env {
		if m := inDataDir.FindStringSubmatch(value); m != nil && filepath.IsLocal(m[1]) {
			files[variable] = m[1]
		}
	}
	return files
}

func (c *Copies) named(ctx context.Context, t target.Target, entry string) (Source, error) {
	entry = fileIn(entry)
	if !strings.Contains(entry, "://") {
		return c.inFile(ctx, t, entry)
	}
	var one project.Project
	one.AddSource("data", map[string]string{"URL": entry})
	var titles []string
	for _, d := range drivers.All {
		if d.Data.Export == nil {
			continue
		}
		if found := one.Addresses(); len(found) > 0 && found[0].Kind == d.Title {
			return atServer(d, found[0], found[0].Addr), nil
		}
		titles = append(titles, d.Title)
	}
	scheme, _, _ := strings.Cut(entry, "://")
	return Source{}, fmt.Errorf("%s://… is no URL of a store that can be copied; write one of %s", scheme, strings.Join(titles, ", "))
}

// atServer is a log-in at an address. No parameter of its URL can lead elsewhere.
func atServer(d store.Driver, a project.Address, addr string) Source {
	u, query := &url.URL{Scheme: a.Scheme, Host: addr, Path: "/" + a.Database}, url.Values{}
	maps.Copy(query, a.Options)
	if filepath.IsAbs(addr) {
		u.Host, query["host"] = "", []string{addr}
	} else {
		query.Del("host")
		query.Del("port")
	}
	if u.RawQuery = query.Encode(); a.Password != "" {
		u.User = url.UserPassword(a.User, a.Password)
	} else if a.User != "" {
		u.User = url.User(a.User)
	}
	s := Source{Name: d.Title + " at " + addr, Driver: d, origin: store.Origin{URL: u}}
	if a.Database != "" && !d.EachAddress {
		s.Name = "the database " + a.Database + " of " + s.Name
	}
	return s
}
