// Package store is the seam between a testbed and everything in which a service leaves changes. Each kind of store has
// a driver in a folder below this one.
package store

import (
	"context"
	"io"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Driver is one kind of store.
type Driver struct {
	Name  string // in target files, such as rabbitmq
	Title string // in sentences, such as RabbitMQ

	// By these, an address is recognised as such a store. Package peer has those of the well-known ones.
	peer.Signs
	// Serves recognises the hosts of a store that a cloud offers. It may be nil.
	Serves func(host string) bool
	// SignedAs is the name of such a store in the signatures of AWS. It shows the calls for it at any address.
	SignedAs string
	// Speaks recognises what a client sends first. first waits for n bytes, and may return fewer. It may be nil.
	Speaks func(first func(n int) []byte) bool
	// Greet is for a store that speaks first. It greets a silent client, and recognises its answer. It may be nil.
	Greet func(client io.ReadWriter) bool
	// IsCluster asks a server that a test suite has started. The suite sets a cluster up, and waits for its log, so
	// no store of the test can answer in its place. It may be nil.
	IsCluster func(server io.ReadWriter) bool
	// Server says how its program is found and installed. binDir is --pg-bin. It is nil if the store needs no program.
	Server func(binDir string) install.Server

	// InFiles says that the store runs inside the service. Each testbed with a {{data_dir}} gets one, which is Embedded.
	InFiles bool
	// With InFiles: Holds recognises such a file, and Copy copies one that may be in use. Stamp returns a comparable
	// value that changes when the file is written.
	Holds func(path string, size int64) bool
	Copy  func(ctx context.Context, from, to string) error
	Stamp func(path string) any
	// With InFiles: Suffixes follow the path of a database in the names of its files. Lock makes its writers fail with
	// a message that Locked matches.
	Suffixes []string
	Lock     func(path string) (release func(), err error)
	Locked   *regexp.Regexp
	// With InFiles: FileIn returns the path in a URL of such a store; "" for any other text.
	FileIn func(url string) string

	// Start starts an empty store. If a program is missing, the error has the command that installs it.
	Start func(context.Context, Spec) (Store, error)
	// Prepare begins the slow part of a later Start, and returns at once. It may be nil.
	Prepare func()
	// Join follows a store that runs already at a URL with one of the Schemes, and deletes nothing in it. It may be nil.
	Join func(ctx context.Context, s Spec, url string) (Store, error)

	// A driver may leave out all that follows.

	// Data copies the data of a user, for the field data of a target file.
	Data Exporter
	// Configure gives a new store the settings of the user's server. It names those that it has changed, and those
	// that it leaves out.
	Configure func(context.Context, Store, Settings) (applied, left []string, err error)

	// Field is how target files name the store, if not under stores. A testbed has at most one such store.
	Field string
	// Part is the word by which a fault names its paths; "" is store.
	Part string
	// SQL says that it takes SQL, and that a request has a connection to itself meanwhile.
	SQL bool
	// Keys says that it has keys in place of rows, so only its capture shows what a rewind undoes.
	Keys bool
	// Notifies says that its statements can send messages, which a capture that only reads does not show.
	Notifies bool
	// Service says that it is another service, which keeps nothing for this one. Its paths are Callers.
	Service bool
	// OneConnection says that a process often has one connection for all requests, so only one of them can be held.
	OneConnection bool
	// EachAddress says that a service often has several such servers, so each one gets a store of its own.
	EachAddress bool
	// NamesDatabase says that Start needs Spec.Database, so a new target file states it.
	NamesDatabase bool
	// Killable says that its stores are Killers. Crash points then have the fault kill-NAME.
	Killable bool
	// Changes is the Store of the changes that only its Steps can make. A pass then needs a fault at one of these.
	Changes effect.Store
	// NamesTables says that the footprint of a step names each table that it may write, as its capture does.
	NamesTables bool

	Steps    schedule.Store                           // the Store of its steps, if it has Faults
	Faults   []Fault                                  // that its proxy can make, besides cutting a connection
	Alike    []string                                 // names of Faults that clients handle as they do another one; a short test leaves them out
	Deadlock string                                   // name of the Fault that undoes a transaction, which many clients handle in their own way
	CanRaise func(code string, at schedule.Step) bool // whether an error of Faults can end a step; nil is always

	// WarmForm returns the form that a step has once its client has sent it before.
	WarmForm func(form string) string
}

// Settings are those of a server in the Compose file.
type Settings struct {
	Image, Version string            // such as mariadb and 11.8, which decide its defaults; may be ""
	Values         map[string]string // see project.Service.Settings
}

// ShortestOpening is how many bytes every client sends before it waits.
const ShortestOpening = 8

// Running is a driver for a store that was started in another way.
func (d Driver) Running(s Store) Driver {
	d.Start = func(context.Context, Spec) (Store, error) { return s, nil }
	return d
}

// Fault is something that happens to one step.
type Fault struct {
	Name    string
	Story   string // what the server sees
	Action  wire.Action
	Repeats int // how often the action also happens when the server sends the step again, before it answers
}

// Errors makes a fault for each error that a store answers. The code ends the story.
func Errors(story string, codes []string) (faults []Fault) {
	for _, code := range codes {
		faults = append(faults, Fault{Name: code, Story: story + " " + code, Action: wire.Action{Verb: wire.Fail, Code: code}})
	}
	return faults
}

// Spec says what to start.
type Spec struct {
	Name string // by which the target file knows the store
	Dir  string // takes its log
	URL  string // what the target file wants the variable to hold, with {{address}}; "" for the driver's own form

	BinDir string // has the program of its server; "" for the usual one

	Folder   string        // {{data_dir}}, where the service keeps its files; "" if it has none
	Files    func() []File // lists the databases so far, in place of a search in Folder; may be nil
	Database string        // name of its first database; "" for the driver's own
	// Place goes with Files. It returns a folder of the test, and the path in it of the database with a File.Name.
	Place func(name string) (folder, within string, err error)

	Unread bool // no controller will be set, so its paths may pass bytes unread
	Whole  bool // the service may use all databases of the server

	Service Service // for a driver that is one

	// For Join.
	Addr    string // host:port of the server
	Foreign bool   // it ran before the test, so its settings must stay as they are
}

// Store is a running store of one testbed. Its changes count as not checked unless it is a Logger or a capture.Source.
type Store interface {
	// Connect opens the path of one process: a server from 1, a companion from -1 downwards, and 0 for commands.
	Connect(ctx context.Context, process int) (Path, error)
	// Close ends the store and its paths.
	Close(context.Context) error
}

// Path is the way of one process to a store.
type Path interface {
	// URL is what the variable of the process holds.
	URL() string
	// Link carries the connections. Faults break it. It is nil if the store has no wire.
	Link() *wire.Proxy
	// SetController lets another controller, or none (nil), decide on every step that arrives from now on.
	SetController(step.Controller) error
}

// Configurer is a Path whose clients need further variables, such as a region or credentials.
type Configurer interface {
	Variables() map[string]string
}
