package project

import (
	"cmp"
	"net/url"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// Address is an address in a variable, with the log-in that its URL has.
type Address struct {
	peer.Variable
	Other                    bool // see Source
	Value                    string
	User, Password, Database string
	Driver                   string // as a variable such as DB_DIALECT names it
	Options                  url.Values
}

// logIn takes what url.Parse refuses: lists of hosts, and jdbc: before the scheme. Its groups are the user, the
// password, the path and the query.
var logIn = regexp.MustCompile(`^[\w+.:-]+://(?:([^:/@]*)(?::([^?]*))?@)?[^/?]*/?([^?#]*)\??([^#]*)`)

// withoutScheme matches an address such as localhost:5432/shop. Its group is the database.
var withoutScheme = regexp.MustCompile(`^[\w.-]+:\d+/([\w-]+)$`)

// Addresses are those in all variables, in the order of the sources.
func (p Project) Addresses() (list []Address) {
	stronger := map[string]string{} // a host in one source may have its database in another
	for _, s := range p.Sources {
		loaded := !s.Other && s.Name != p.ComposeFile
		for name, value := range s.Values {
			if loaded && stronger[name] == "" {
				stronger[name] = value
			}
		}
		for _, v := range peer.Read(s.Name, s.Values) {
			a := s.Address(v)
			if f, _ := FamilyOf(v.Name); loaded && !logIn.MatchString(a.Value) && stronger[v.Name] == a.Value {
				a.User, a.Password, a.Database = f.Value("user", stronger), f.Value("password", stronger), cmp.Or(f.Value("name", stronger), a.Database)
			}
			list = append(list, a)
		}
	}
	return list
}

// AddressesIn are those that Project.Addresses finds in one variable.
func (s Source) AddressesIn(name string) []peer.Variable { return peer.ReadOne(s.Name, s.Values, name) }

// Address adds the log-in to a variable of the source: that of its URL, or of its family.
func (s Source) Address(v peer.Variable) Address {
	a := Address{Variable: v, Other: s.Other, Value: s.Values[v.Name]}
	if m := logIn.FindStringSubmatch(a.Value); m != nil {
		a.Options, _ = url.ParseQuery(m[4]) // it keeps what it can read
		a.User = cmp.Or(unescape(m[1]), a.Options.Get("user"))
		a.Password = cmp.Or(unescape(m[2]), a.Options.Get("password"))
		a.Database = unescape(m[3])
		return a
	}
	f, _ := FamilyOf(v.Name)
	a.User, a.Password = f.Value("user", s.Values), f.Value("password", s.Values)
	a.Database, a.Driver = f.Value("name", s.Values), f.Value("driver", s.Values)
	if m := withoutScheme.FindStringSubmatch(a.Value); m != nil {
		a.Database = cmp.Or(a.Database, m[1])
	}
	return a
}

func unescape(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

// Database is the one that the image of a service creates; "" if its variables name none.
func (s Service) Database() string {
	return cmp.Or(s.Env["POSTGRES_DB"], s.Env["POSTGRESQL_DATABASE"], s.Env["POSTGRES_USER"], s.Env["MYSQL_DATABASE"], s.Env["MARIADB_DATABASE"])
}

// User is the one that the image of a service creates; "" if its variables name none.
func (s Service) User() (name, password string) {
	for _, pair := range [][2]string{
		{"POSTGRES_USER", "POSTGRES_PASSWORD"},
		{"POSTGRESQL_USERNAME", "POSTGRESQL_PASSWORD"},
		{"MYSQL_USER", "MYSQL_PASSWORD"},
		{"MARIADB_USER", "MARIADB_PASSWORD"},
		{"MONGO_INITDB_ROOT_USERNAME", "MONGO_INITDB_ROOT_PASSWORD"},
	} {
		if s.Env[pair[0]] != "" {
			return s.Env[pair[0]], s.Env[pair[1]]
		}
	}
	return "", ""
}
