// Package target only forwards, to harness/internal/target, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/target].
package target

import internal "github.com/idemstorm/idemstorm/harness/internal/target"

// Accepted is a known finding. idemstorm test still shows it, but does not fail for it.
type Accepted = internal.Accepted

// ErrMisfit means that the target file does not describe the service correctly, so that the result of a run would be wrong.
var ErrMisfit = internal.ErrMisfit

// AddressVariable is a variable that holds an address.
type AddressVariable = internal.AddressVariable

// Answers says what answers mean, as far as more is to be said than: 2xx is an execution or a replay, 4xx refuses, 5xx has failed.
type Answers = internal.Answers

// Body is the body of a request: a text, a mapping or list that is sent as JSON, or {file: order.json}. All may contain placeholders.
type Body = internal.Body

// IsHost reports whether a name under calls is a host that the service dials, and not a variable that it reads.
func IsHost(name string) bool {
	return internal.IsHost(name)
}

// CallWebhook is a webhook in which another service announces what a call has done.
type CallWebhook = internal.CallWebhook

// Event is for the harness itself. It is one webhook, which may be delivered several times.
type Event = internal.Event

// Call is another service that the servers call over HTTP: its base URL, or {answers: …}, with which Idemstorm answers in its place.
type Call = internal.Call

// CallAnswer is how Idemstorm answers a call.
type CallAnswer = internal.CallAnswer

// Companion is a process that the service needs beside its servers, such as a queue worker or another service of yours. It has the environment of the servers.
type Companion = internal.Companion

// AnswersPlace stands in not_compared for all answers.
const AnswersPlace = internal.AnswersPlace

// Contract says what the service promises: a profile, and the rows that differ from it.
type Contract = internal.Contract

// Row says how one situation is treated.
type Row = internal.Row

// Replay is the row for repeated requests, with the header that marks replays.
type Replay = internal.Replay

// The kinds under stores that the file also has other fields for.
const KindMail = internal.KindMail

// IsStoreAddress tells the keys under stores that are addresses from those that are variables.
func IsStoreAddress(key string) bool {
	return internal.IsStoreAddress(key)
}

// StoreAddress is the one spelling of host:port, or of the path of a Unix socket.
func StoreAddress(addr string) string {
	return internal.StoreAddress(addr)
}

// LeadsTo says whether a client that is given one address dials another one. It may be given the folder of a socket, or
// the name of a MongoDB cluster, whose server is "db." in it.
func LeadsTo(written, dialled string) bool {
	return internal.LeadsTo(written, dialled)
}

// Found is a store that the service has dialled, and without which the test was planned.
type Found = internal.Found

// Draft is the content of a new target file, as far as it is known. Other fields get an example and a comment, except sources of evidence.
type Draft = internal.Draft

// Request is the request under test. Path and body may contain placeholders; see bodyFields.
type Request = internal.Request

// Endpoint is one of several endpoints of a target.
type Endpoint = internal.Endpoint

// Effect is what one execution leaves behind.
type Effect = internal.Effect

// Kind is what a request asks for.
type Kind = internal.Kind

// The kinds of requests.
const (
	Usual   = internal.Usual   // succeeds under a fresh key
	Other   = internal.Other   // a different request, which succeeds under a fresh key too
	Refused = internal.Refused // refused with 4xx
	Failing = internal.Failing // fails with 5xx
	Slow    = internal.Slow    // succeeds, and takes a while
)

// FilledRequest is a request with all placeholders replaced.
type FilledRequest = internal.FilledRequest

// Evidence says where the effects of requests can be counted. Of several sources of executions, the first in the order of this struct is what is
// judged; the others are compared with it.
type Evidence = internal.Evidence

// EvidenceBy is what connects a row with its request.
type EvidenceBy = internal.EvidenceBy

// The ways to connect rows and requests.
const (
	ByKey       = internal.ByKey       // the column key holds the idempotency key
	ByToken     = internal.ByToken     // the column token holds the value of {{unique}}
	ByOperation = internal.ByOperation // the column operation holds the request header Idemstorm-Operation; user, endpoint, key and execution are columns too
)

// HTTPSource is an endpoint that returns a JSON array with one object for each execution.
type HTTPSource = internal.HTTPSource

// FileSource is a file with one line for each execution.
type FileSource = internal.FileSource

// Provider is a payment provider that the harness runs. Its ledger has one line for each charge.
type Provider = internal.Provider

// The names of the sources, as target files spell them.
const (
	SourceSQL      = internal.SourceSQL
	SourceHTTP     = internal.SourceHTTP
	SourceFile     = internal.SourceFile
	SourceCommand  = internal.SourceCommand
	SourceProvider = internal.SourceProvider
)

// DetectFramework drafts how to start the service in a directory, and how to create its tables. Unknown services get the defaults of Draft.
func DetectFramework(dir string) (d Draft) {
	return internal.DetectFramework(dir)
}

// Key says how the idempotency key is sent.
type Key = internal.Key

// KeyPlace is the part of a request that holds the key.
type KeyPlace = internal.KeyPlace

// The places of keys.
const (
	KeyInHeader = internal.KeyInHeader
	KeyInBody   = internal.KeyInBody
	KeyInPath   = internal.KeyInPath // where request.path has {{key}}
	KeyInQuery  = internal.KeyInQuery
	KeyInForm   = internal.KeyInForm // URL-encoded or multipart
	KeyInNone   = internal.KeyInNone // the key only makes the values of placeholders
)

// KeyFormat is how a key is spelled.
type KeyFormat = internal.KeyFormat

// The formats of keys.
const (
	KeyUUID4  = internal.KeyUUID4
	KeyUUID7  = internal.KeyUUID7
	KeyOpaque = internal.KeyOpaque // 24 letters and digits
	KeyQuoted = internal.KeyQuoted // a UUID in quotation marks, as a structured field
)

// KeyBytes are the random bytes that a key is made from. Equal bytes make equal keys.
type KeyBytes = internal.KeyBytes

// Token is the value of {{unique}} in requests under a key: its last twelve characters.
func Token(key string) string {
	return internal.Token(key)
}

// Message is the message under test. {{key}} stands where the consumer finds its identity.
type Message = internal.Message

// Published says what may happen to the messages that the service publishes to one queue or topic.
type Published = internal.Published

// The values of Published.MayBe.
const (
	MayBeLost     = internal.MayBeLost
	MayBeRepeated = internal.MayBeRepeated
)

// These headers are for the harness itself. They take the fields of a message to the gateway that has it delivered.
const (
	QueueHeader      = internal.QueueHeader
	MessageIDHeader  = internal.MessageIDHeader
	MessageKeyHeader = internal.MessageKeyHeader
)

// OtherRequest is a request with another meaning than the usual one of its endpoint. What is not set is as in the usual request.
type OtherRequest = internal.OtherRequest

// Stated is what the user has said about a service without a target file.
type Stated = internal.Stated

// Survey is what a new target file takes from a project's folder. It holds no secret.
type Survey = internal.Survey

// ProposedProcess is a command of a Procfile or a Compose file.
type ProposedProcess = internal.ProposedProcess

// Addresses are passed to the processes of the target.
type Addresses = internal.Addresses

// Replica is one server process with a fixed port. It may be killed and started again.
type Replica = internal.Replica

// LogPath is the file in dir that takes the log of the n-th server process.
func LogPath(dir string, n int) string {
	return internal.LogPath(dir, n)
}

// Reset brings the service back to its first state before each scenario, in one of four ways; sql may also follow another. It runs when the servers
// are ready, so it also seeds a service that creates its tables itself.
type Reset = internal.Reset

// RouteSettings replace the fields of the same names for one recorded route.
type RouteSettings = internal.RouteSettings

// ForRoute is for the harness itself. It marks the text of a file as that of one route. Wherever the result is saved,
// its paths begin at origin.
func ForRoute(text []byte, route, origin string) []byte {
	return internal.ForRoute(text, route, origin)
}

// Settings are the part "subject" of a scenario: how the scenario wants the server to run. What the target file has no option for stays as it is.
type Settings = internal.Settings

// UserSpec is the number of users that a scenario needs, and what they own.
type UserSpec = internal.UserSpec

// Account is a user that exists before the traffic.
type Account = internal.Account

// Accounts are all users of a target.
type Accounts = internal.Accounts

// SetupStep is a request that is sent before the requests under test, to log in or to create what they need.
type SetupStep = internal.SetupStep

// SetupFor says how often a setup request is sent.
type SetupFor = internal.SetupFor

// The scopes of setup requests.
const (
	SetupForRun  = internal.SetupForRun  // once, by the first user
	SetupForUser = internal.SetupForUser // once for each user
	SetupForKey  = internal.SetupForKey  // once for each key of each user
)

// SetupScopes are the scopes in the order in which their requests are sent.
var SetupScopes = *internal.SetupScopes

// Sender is a user with one of their keys.
type Sender = internal.Sender

// Saved are the values that setup requests have saved, by their names.
type Saved = internal.Saved

// UserField is the placeholder of setup requests for the user's name.
const UserField = internal.UserField

// Store is a store that the file has no field of its own for: the name of its kind, such as rabbitmq, or how to start it. The service reaches it through a proxy.
type Store = internal.Store

// Target is a target file. docs/guides/target-file.md explains each field by an example.
type Target = internal.Target

// Start says how to start one process of the server. The command and the environment may contain the placeholders of Addresses.
type Start = internal.Start

// Command is a command line.
type Command = internal.Command

// Database is the database of a service that runs already. A service that Idemstorm starts gets a database of its own.
type Database = internal.Database

// Redis says how the service gets the address of its Redis server. Each run has a new one, which is empty.
type Redis = internal.Redis

// MySQL says how the service gets the address of its MySQL or MariaDB server. Each run has a new one. The SQL of the target file then runs there.
type MySQL = internal.MySQL

// User is one user of the service.
type User = internal.User

// Schema creates the tables in an empty database, in one of three ways. Without it, the server creates them when it starts.
type Schema = internal.Schema

// Admin is how a running server process is reconfigured: each path takes a JSON object by PUT.
type Admin = internal.Admin

// Version is the newest version of the file format that this program reads.
const Version = internal.Version

// Load reads a target file.
func Load(file string) (Target, error) {
	return internal.Load(file)
}

// Parse reads a target from data. Errors have the form "name:line:column: field: what is wrong; what to write".
func Parse(name string, data []byte) (Target, error) {
	return internal.Parse(name, data)
}

// Embedded parses a target file that is part of this program. Commands that reproduce a run do not mention it.
func Embedded(name string, data []byte) (Target, error) {
	return internal.Embedded(name, data)
}

// Values decide what the placeholders of a request stand for.
type Values = internal.Values

// SameForAll is a seed for requests that must not differ.
const SameForAll = internal.SameForAll

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.SetupScopes = &SetupScopes
}
