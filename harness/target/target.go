// Package target describes the server under test. A target file says how the server is started or where it runs, which requests it accepts, what it
// promises, and where its executions can be counted. The bundled order server has a target file too.
package target

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/variables"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// Target is a target file. idemstorm help target-file explains each field by an example.
type Target struct {
	Version int      `yaml:"version,omitempty"` // version of the file format; default: the newest one
	Name    string   `yaml:"name"`
	URL     []string `yaml:"url"` // base URLs of a service that runs already, instead of start

	EnvFile string `yaml:"env_file"` // file of NAME=value lines that add to the environment, for ${NAME} and for commands

	Start      Start               `yaml:"start"`
	Database   Database            `yaml:"database"`
	Redis      Redis               `yaml:"redis"`
	MySQL      MySQL               `yaml:"mysql"`
	Stores     map[string]Store    `yaml:"stores"` // by the variable that gets the address, or by the address that the service dials
	Schema     Schema              `yaml:"schema"`
	Data       []string            `yaml:"data"` // the stores begin with a copy of these: dev for your own stores, the URL of a store, or a dump
	Seed       Command             `yaml:"seed"` // prints the users that it has created, as JSON
	Reset      Reset               `yaml:"reset"`
	Calls      map[string]Call     `yaml:"calls"`      // other services that the servers call, by their host, or by the variable that holds the base URL
	Companions []Companion         `yaml:"companions"` // processes beside the servers
	Commands   map[string][]string `yaml:"commands"`   // maintenance commands that may run during traffic: cleanup and erase
	Admin      Admin               `yaml:"admin"`

	Jobs         joblib.Promise   `yaml:"jobs"`          // what may happen to the jobs of a library
	JobLibraries []joblib.Library `yaml:"job_libraries"` // descriptions of job libraries that Idemstorm does not know

	Setup       []SetupStep         `yaml:"setup"`        // requests that are sent before, in this order
	Request     Request             `yaml:"request"`      // the endpoint under test
	OtherBody   Body                `yaml:"other_body"`   // body of a different request under the same key
	RefusedBody Body                `yaml:"refused_body"` // body of a valid request whose action is refused with 4xx
	FailingBody Body                `yaml:"failing_body"` // body of a request whose action fails with 5xx
	SlowBody    Body                `yaml:"slow_body"`    // body of a request that takes long enough to meet its duplicates in flight
	Endpoints   map[string]Endpoint `yaml:"endpoints"`    // instead of request and the bodies above, where there are several
	Main        string              `yaml:"main"`         // endpoint that is used where a scenario names none; default: the first by name

	OtherRequests []OtherRequest `yaml:"other_requests"` // requests that differ elsewhere than in their body, under the same key

	Record        string                   `yaml:"record"`          // instead of request: a shell line, such as npm test, whose requests are recorded
	Listen        bool                     `yaml:"listen"`          // instead of record: the requests are the clicks that idemstorm test --listen has saved
	Routes        map[string]RouteSettings `yaml:"routes"`          // with record: settings of single routes, by their names
	OpenAPI       string                   `yaml:"openapi"`         // with record: document that names the routes; default: openapi.yaml, .yml or .json beside this file
	MayRepeat     []string                 `yaml:"may_repeat"`      // routes without a key that are meant to do their work again
	MustNotRepeat []string                 `yaml:"must_not_repeat"` // routes without a key that are tested for duplicates all the same
	MayFailOpen   []string                 `yaml:"may_fail_open"`   // routes that may run twice while their key store is away; all others must refuse then
	Untested      []string                 `yaml:"untested"`        // routes and duties that need no verdict
	KeyName       string                   `yaml:"-"`               // of a file that records: what its field key has named

	Message   Message              `yaml:"message"`   // instead of request, for a consumer of a broker
	Publishes map[string]Published `yaml:"publishes"` // what may happen to the messages that the service publishes, by queue or topic

	Webhook  webhook.Signer `yaml:"webhook"` // signs each attempt as a sender of webhooks does
	Mail     mailbox.Mail   `yaml:"mail"`
	AnyOrder bool           `yaml:"any_order"` // explore --requests: the rows must end the same in every order of the requests

	Key   Key               `yaml:"key"`
	Auth  map[string]string `yaml:"auth"`  // headers that identify the user; {{token}} is the user's token, if seed prints one
	Users []User            `yaml:"users"` // instead of auth, where there are several

	Answers        Answers  `yaml:"answers"`
	Contract       Contract `yaml:"contract"`        // instead of answers
	LockLifetime   string   `yaml:"lock_lifetime"`   // how long a claim is respected after its worker has stopped; none: for as long as its transaction lasts; default: not stated
	RecoversWithin string   `yaml:"recovers_within"` // longest time from the end of a fault to a key's final answer; default 10s
	EffectsWithin  string   `yaml:"effects_within"`  // longest time from an answer to its effect, for queues; default: idemstorm test measures it
	Evidence       Evidence `yaml:"evidence"`
	Always         any      `yaml:"always"`        // SQL queries that must never return a row: by name, or a list
	NotCompared    []string `yaml:"not_compared"`  // what may change with each attempt, such as a log: table, table.column or answers.member
	Once           []string `yaml:"once"`          // tables and columns that one operation may change only once, where their behaviour does not tell
	Idle           bool     `yaml:"idle"`          // the server sends no statements without a request
	SafeTriggers   []string `yaml:"safe_triggers"` // explore: deferred triggers that are also right if two transactions commit at the same time
	Reduction      bool     `yaml:"reduction"`     // explore: transactions are READ COMMITTED, and requests meet only in this database

	Rewind string `yaml:"rewind"` // what goes back to its first state before each operation: stores, or processes too; default: what an experiment shows to be needed

	Redact []string `yaml:"redact"` // more names of members, columns, headers and parameters whose values stay out of all output

	Sealed *bool    `yaml:"sealed"` // the service runs in a network of its own, in which the test answers; default true
	Allow  []string `yaml:"allow"`  // what the service may connect to outside the test: host:port, a host, the path of a socket, a file or a folder, or the variable that holds the address

	CAFiles []string `yaml:"ca_files"` // files of certificate authorities that the service reads, or folders with such, which Idemstorm does not find by itself

	Accept []result.Accepted `yaml:"accept"` // known findings, for which no command fails

	redactor        *redact.Redactor
	learned         *learned
	renewal         *renewal.Choice
	relogin         *Relogin
	prefersPostgres bool          // see SQLRunsInMySQL
	wantsPreloads   bool          // see WithPreloads
	measuredEffects time.Duration // see WithEffects

	file          string     // absolute path; relative paths in the file start in its directory
	given         string     // path as the user wrote it
	digest        string     // SHA-256 of the file and of the bodies in other files
	bodies        []byte     // that other files hold
	loaded        time.Time  // value of {{timestamp}}
	endpoints     []Endpoint // all endpoints with parsed templates; the first is the default
	losingHosts   []string   // see takeLosingHosts
	fillsHeaders  bool
	usesSQLite    bool
	sqliteFiles   []string // see DatabaseFiles
	tracesItself  bool
	statesTiers   bool             // an endpoint of the whole file fails open
	route, origin string           // see ForRoute; "" for a whole file
	declared      []string         // the names of all endpoints of the file, the main one first
	setups        map[string][]int // the places in Setup, by Sender.Setup; nil if all endpoints have all steps
	settings      Settings         // what the scenario asks of the server; see With
	variant       string

	variables *variables.Set // nil for a target without a file
	warnings  []string

	project          project.Project
	projectAddresses []project.Address
	unusedSources    []project.Source // the variables of a project that is not sealed, for their secrets alone
	broken           []string         // see BrokenCompanions
	twinned          []string         // see WithTwins
	absent           []string         // see AbsentWorkers
	dialled          map[string]Store // the entries of stores whose keys are addresses
	found            *found
	outsideSeal      bool // the process is a store of the test
}

// Start says how to start one process of the server. The command and the environment may contain the placeholders of Addresses.
type Start struct {
	Command     []string            `yaml:"command"`
	Env         map[string]string   `yaml:"env"`
	Files       map[string]string   `yaml:"files"`        // texts by file name; each process finds them in {{files}}, with its placeholders filled in
	Dir         string              `yaml:"dir"`          // working directory; default: the directory of the file
	Ready       string              `yaml:"ready"`        // path that answers 2xx once the server is ready, "http" for any answer but 503 to GET /, or "tcp" for an open port; default tcp
	Stop        string              `yaml:"stop"`         // signal that stops the server; default SIGTERM
	DatabaseEnv string              `yaml:"database_env"` // variable for the database URL, or none to set no variable; default DATABASE_URL
	StoreEnv    string              `yaml:"store_env"`    // variable for a separate URL of the database that stores the keys, so that it can fail alone
	RedisEnv    string              `yaml:"redis_env"`    // variable for the address (host:port) of a Redis server
	PortEnv     string              `yaml:"port_env"`     // variable for the port to listen on, or none; default PORT
	Port        int                 `yaml:"port"`         // in the sealed network: the port on which every process listens; default: a free one, or the only one that it opens
	OneProcess  bool                `yaml:"one_process"`  // the server cannot run as several processes
	Replicas    int                 `yaml:"replicas"`     // number of processes; default: what the scenario says, usually 2
	Options     map[string][]string `yaml:"options"`      // arguments by the name of a scenario setting; {{value}} is its value

	Downloads *bool  `yaml:"downloads"` // in the sealed network: the service may get packages and public files until it is ready; default true
	Compose   string `yaml:"compose"`   // service of the Compose file whose variables the processes get

	TLS bool `yaml:"tls"` // the server speaks HTTPS; its certificate is not checked

	Superuser *bool `yaml:"superuser"` // the service's role in PostgreSQL is a superuser; default: unless a table forces row-level security
}

// NoVariable is the Start.DatabaseEnv of a service that gets no URL, and the Start.PortEnv of one that gets no port.
const NoVariable = "none"

// Command is a command line.
type Command struct {
	Command []string `yaml:"command"`
}

// Database is the database of a service that runs already. A service that Idemstorm starts gets a database of its own.
type Database struct {
	URL        string `yaml:"url"`        // where evidence is read
	Disposable bool   `yaml:"disposable"` // faults may strike it
	Listen     string `yaml:"listen"`     // host:port of a proxy that Idemstorm opens, and that the service uses as its database
}

// Redis says how the service gets the address of its Redis server. Each run has a new one, which is empty.
type Redis struct {
	Env        string `yaml:"env"`         // variable for the URL, redis://127.0.0.1:6379/0
	AddressEnv string `yaml:"address_env"` // variable for host:port
}

// MySQL says how the service gets the address of its MySQL or MariaDB server. Each run has a new one. The SQL of the target file then runs there.
type MySQL struct {
	Env string `yaml:"env"` // variable for the URL, mysql://user:password@127.0.0.1:3306/name
}

// User is one user of the service.
type User struct {
	Name    string            `yaml:"name"`
	Headers map[string]string `yaml:"headers"`
}

// Schema creates the tables in an empty database, in one of three ways. Without it, the server creates them when it starts.
type Schema struct {
	File    string   `yaml:"file"` // SQL file, dump, or folder or glob of migrations
	SQL     string   `yaml:"sql"`
	Command []string `yaml:"command"` // runs with the server's environment

	Compose string `yaml:"compose"` // service of the Compose file whose SQL init scripts run first

	Found bool `yaml:"found"` // the command or the file is a guess, which a test may replace; a command runs only on a copy of the user's files

	EachTime bool `yaml:"each_time"` // run command and seed for each database, instead of copying the first one
}

// Admin is how a running server process is reconfigured: each path takes a JSON object by PUT.
type Admin struct {
	Flags   string            `yaml:"flags"` // path that takes {"flag name": true or false}
	Clock   string            `yaml:"clock"` // path that takes {"offset": "5s"}
	Headers map[string]string `yaml:"headers"`
}

// Version is the newest version of the file format that this program reads.
const Version = 6

// Load reads a target file.
func Load(file string) (Target, error) {
	data, err := specfile.Read(file)
	if err != nil {
		return Target{}, fmt.Errorf("read the target file: %w", err)
	}
	t, err := Parse(file, data)
	if err != nil {
		return Target{}, err
	}
	if t.file, err = filepath.Abs(file); err != nil {
		return Target{}, fmt.Errorf("find the directory of the target file: %w", err)
	}
	return t, nil
}

// nameOf is the name of a service whose target file does not state one: that of the file, or of its directory.
func nameOf(file string) string {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if folder, err := filepath.Abs(filepath.Dir(file)); err == nil && name == "idemstorm" {
		name = filepath.Base(folder)
	}
	return name
}

// Parse reads a target from data. Errors have the form "name:line:column: field: what is wrong; what to write".
func Parse(name string, data []byte) (Target, error) {
	route, origin, _ := cutRouteMark(data)
	return parse(name, data, func(read *Target) error { return read.narrow(route, origin) })
}

// parse is Parse with another choice of routes.
func parse(name string, data []byte, narrow func(*Target) error) (Target, error) {
	_, origin, own := cutRouteMark(data)
	read, err := decode(name, cmp.Or(origin, name), data)
	if err != nil {
		return Target{}, err
	}
	read.statesTiers = slices.ContainsFunc(slices.Collect(maps.Values(read.Endpoints)), func(e Endpoint) bool { return e.FailsOpen })
	if err := narrow(&read); err != nil {
		return Target{}, specfile.Place(name, data, err)
	}
	t, err := read.Complete(name)
	if err = cmp.Or(err, t.validateVariables()); err != nil {
		return Target{}, specfile.Place(name, data, read.hideValues(err))
	}
	sum := sha256.Sum256(slices.Concat(own, t.bodies))
	t.digest = hex.EncodeToString(sum[:])
	return t, t.validateRoutes(name, data)
}

// Embedded parses a target file that is part of this program. Commands that reproduce a run do not mention it.
func Embedded(name string, data []byte) (Target, error) {
	t, err := Parse(name, data)
	t.given = ""
	return t, err
}

// Complete fills in the defaults of a target, validates it, and parses its templates. An error begins with the field. name is shown as the file name.
func (t Target) Complete(name string) (Target, error) {
	if t.Name == "" {
		t.Name = nameOf(cmp.Or(t.origin, name))
	}
	t.file, t.given, t.loaded = name, name, time.Now().UTC().Truncate(time.Second)
	t.upperMethods()
	if err := t.readBodies(); err != nil {
		return Target{}, err
	}
	t.completeSQLite()
	t.takeLosingHosts()
	t.setBrokenAside()
	if err := cmp.Or(t.completeDialled(), t.readProject(), t.writeForms(), t.completeMessage(), t.completeSimulated(), t.readSamples()); err != nil {
		return Target{}, err
	}
	t.completeWebhook()
	if t.Key.In == "" {
		t.Key.In = KeyInHeader
	}
	t.dropProfileOfKeys()
	if t.Key.In == KeyInHeader && t.Key.Header == "" {
		t.Key.Header, t.Key.Name = t.Key.Name, ""
	}
	if profile, known := contract.FindProfile(t.Contract.Profile); known && t.Key.Format == "" {
		if t.Key.Format = KeyFormat(profile.Format); t.Key.Format == KeyQuoted && t.Key.In != KeyInHeader {
			t.Key.Format = KeyUUID4
		}
	}
	if t.Start.OneProcess {
		t.Start.Replicas = 1
	}
	for field, byDefault := range map[*string]string{
		&t.Start.Ready: "tcp", &t.Start.Stop: "SIGTERM", &t.Start.DatabaseEnv: "DATABASE_URL", &t.Start.PortEnv: "PORT",
		&t.Key.Header: "Idempotency-Key", (*string)(&t.Key.Format): string(KeyUUID4), (*string)(&t.Evidence.By): string(ByKey),
	} {
		if *field == "" {
			*field = byDefault
		}
	}
	if len(t.Endpoints) == 0 && t.Request.Method == "" {
		t.Request.Method = "POST"
	}
	t.shareAuth()
	if err := t.validate(); err != nil {
		return Target{}, err
	}
	headers := []map[string]string{t.Auth}
	for _, user := range t.Users {
		headers = append(headers, user.Headers)
	}
	for _, e := range t.fileEndpoints() {
		headers = append(headers, e.Headers)
	}
	t.fillsHeaders = len(t.Setup) > 0 || slices.ContainsFunc(headers, func(h map[string]string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(h)), func(value string) bool {
			if len(t.Seed.Command) > 0 {
				value = strings.ReplaceAll(value, "{{token}}", "") // the user's token, which all requests of the user have
			}
			return strings.Contains(value, "{{")
		})
	})
	t.tracesItself = slices.ContainsFunc(headers, func(h map[string]string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(h)), func(name string) bool { return strings.EqualFold(name, history.TraceHeader) })
	})
	t.endpoints = nil
	declared, known := t.fileEndpoints(), t.requestFields()
	for _, name := range slices.Sorted(maps.Keys(declared)) {
		e := declared[name]
		e.known, e.ownIdentity = known, t.Key.In == KeyInNone
		e.name, e.loaded, e.bodies = name, t.loaded, map[Kind]template{}
		if e.Method == "" {
			e.Method = "POST"
		}
		if e.Effect == (Effect{}) {
			e.Effect.Rows = 1
		}
		e.path, _ = parseTemplate(e.Path, known) // validate has parsed it before
		for i := range e.path {
			if p := &e.path[i]; p.field == "key" && t.Key.In == KeyInPath { // Key.Place replaces it: the value that is sent may be malformed
				*p = part{text: keyField}
			}
		}
		if e.Scope == "" {
			e.Scope = e.Method + " " + e.Path
		}
		e.FailsOpen = e.FailsOpen || slices.ContainsFunc(t.MayFailOpen, func(route string) bool { return t.isNamed(&e, route) })
		for kind, body := range map[Kind]Body{Usual: e.Body, Other: e.OtherBody, Refused: e.RefusedBody, Failing: e.FailingBody, Slow: e.SlowBody} {
			if body.Text != "" || kind == Usual {
				e.bodies[kind], _ = body.parse(known)
			}
		}
		t.endpoints = append(t.endpoints, e)
	}
	t.redactor, t.learned, t.renewal = t.newRedactor(), new(learned), renewal.Assume(t.statedWay())
	return t, nil
}

// File is the absolute path of the target file.
func (t Target) File() string { return t.file }

// PathArgument is the path of the target file as the user wrote it.
func (t Target) PathArgument() string { return t.given }

// Digest is the SHA-256 of the target file and of the bodies that it names files for.
func (t Target) Digest() string { return t.digest }

// Running says whether the service runs already, so that Idemstorm does not start it.
func (t Target) Running() bool { return len(t.URL) > 0 }

// path makes a path in the file absolute.
func (t Target) path(p string) string {
	if filepath.IsAbs(p) || t.given == "" { // an embedded file has no directory
		return p
	}
	return filepath.Join(filepath.Dir(cmp.Or(t.origin, t.file)), p)
}

// UserName is the name of a user, from 1, in the file; "" for none.
func (t Target) UserName(id int64) string {
	if id < 1 || int(id) > len(t.Users) {
		return ""
	}
	return t.Users[id-1].Name
}

// HasUser says whether the file names a user so.
func (t Target) HasUser(name string) bool {
	return name != "" && slices.ContainsFunc(t.Users, func(u User) bool { return u.Name == name })
}

// Recovery is the longest time from the end of a fault to a key's final answer.
func (t Target) Recovery() time.Duration {
	d, _ := time.ParseDuration(t.RecoversWithin) // validate has refused any other text
	return d
}

// Effects is the longest time from an answer to its effect; 0 if the effect is there at the answer. Without
// effects_within, it is what a probe has measured.
func (t Target) Effects() time.Duration {
	if t.EffectsWithin == "" {
		return t.measuredEffects
	}
	d, _ := time.ParseDuration(t.EffectsWithin) // validate has refused any other text
	return d
}

// WithEffects returns a copy of a target whose Effects are at least a measured time, unless its file states them.
func WithEffects(t Target, measured time.Duration) Target {
	t.measuredEffects = max(t.measuredEffects, measured)
	return t
}

// StaleAfter is how long a claim is respected after its worker has stopped; 0 if that is not known.
func (t Target) StaleAfter() time.Duration {
	if _, set := t.Start.Options["stale_after"]; set && t.settings.StaleAfter != 0 {
		return t.settings.StaleAfter
	}
	d, _ := time.ParseDuration(t.LockLifetime) // validate has refused any other text
	return d
}

// longestLock is how long a lock lives at most whose lifetime the target file does not state. What lives longer is a stored answer.
const longestLock = 10 * time.Minute

// LocksExpire is how long a claim may live that can expire while its request is still at work; 0 if none can.
func (t Target) LocksExpire() time.Duration {
	if t.LockLifetime == noLock {
		return 0
	}
	return cmp.Or(t.StaleAfter(), longestLock)
}

// noLock as LockLifetime says that no claim expires.
const noLock = "none"

// HasLockLifetime says whether it is known how long a claim is respected after its worker has stopped.
func (t Target) HasLockLifetime() bool {
	return t.LockLifetime != "" || t.Start.Options["stale_after"] != nil
}
