// Package evidence only forwards, to harness/internal/facts/evidence, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/facts/evidence].
package evidence

import (
	"context"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	internal "github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
)

// AlwaysQuery is an SQL query of the target file that must never return a row.
type AlwaysQuery = internal.AlwaysQuery

// AlwaysRows is what such a query returned at the end of a run.
type AlwaysRows = internal.AlwaysRows

// ReadAlways runs the queries. The error names a query that the database does not accept.
func ReadAlways(ctx context.Context, dsn string, queries []AlwaysQuery) (list []AlwaysRows, err error) {
	return internal.ReadAlways(ctx, dsn, queries)
}

// ReadAlwaysOn is ReadAlways on an open connection.
func ReadAlwaysOn(ctx context.Context, conn *pgx.Conn, queries []AlwaysQuery) (list []AlwaysRows, err error) {
	return internal.ReadAlwaysOn(ctx, conn, queries)
}

// KeepConnections makes all reads of a PostgreSQL database share their connections, until stop is called. A run reads dozens of times, and each new connection
// is a new process with empty caches, which takes longer than the query.
func KeepConnections(dsn string) (stop func(context.Context)) {
	return internal.KeepConnections(dsn)
}

// Connect returns a connection for reading: a kept one that still works, or a new one. The caller must Release it.
func Connect(ctx context.Context, dsn string) (*pgx.Conn, error) {
	return internal.Connect(ctx, dsn)
}

// Release keeps a connection for the next read, or closes it.
func Release(ctx context.Context, conn *pgx.Conn) {
	internal.Release(ctx, conn)
}

// Counters scrapes every replica and sums the contract's counters, as `name{endpoint="…"}`. A URL without a path means its /metrics. It returns an error
// if one replica cannot be read, because the sums would be wrong.
func Counters(ctx context.Context, urls []string) (map[string]float64, error) {
	return internal.Counters(ctx, urls)
}

// CounterName is the key in Set.Counters of one counter and endpoint.
func CounterName(name, endpoint string) string {
	return internal.CounterName(name, endpoint)
}

// Declares reports whether a list of a target file names a place, or one that contains it. At the end of an entry, **
// stands for any text.
func Declares(list []string, place string) bool {
	return internal.Declares(list, place)
}

// Length ends the path of the length of a list.
const Length = internal.Length

// ValuesByPath returns the values in JSON by their paths, such as ".wallet.balance", the ends of a range, and any other text under "".
func ValuesByPath(text string) map[string]string {
	return internal.ValuesByPath(text)
}

// ParseAmount reads a number, which may be written as money: $1,200.50, or 1.200,50 EUR.
func ParseAmount(text string) (n float64, ok bool) {
	return internal.ParseAmount(text)
}

// AmountOrTime reads a number, or a time as days. Numbers of a certain size are seconds or milliseconds since 1970.
func AmountOrTime(text string) (value float64, days, ok bool) {
	return internal.AmountOrTime(text)
}

// Schema is the version of the evidence file.
const Schema = internal.Schema

// Set is everything that was read before the first request and after the last key had settled. A nil slice means that there is no query for it, so it
// cannot be judged. An empty slice means that the query returned no rows.
type Set = internal.Set

// Account is the balance of one user. Amounts are in cents, quantities in units.
type Account = internal.Account

// Order is one order row.
type Order = internal.Order

// Audit is one audit row.
type Audit = internal.Audit

// Record is one row of idempotency_keys. Times are the database's, in microseconds since 1970.
type Record = internal.Record

// Charge is one line of the provider's ledger.
type Charge = internal.Charge

// Queries are the SQL queries of a service under test. An empty one means that there is no such evidence. The columns have the JSON names of the types
// above. Users are NULL or 0 for service calls. Amounts must be in cents.
type Queries = internal.Queries

// Call is a call to another service that was carried out, and that one key may make only once. Calls that repeat the other service's own key are no calls of
// their own.
type Call = internal.Call

// Save writes the set as JSON to path: whole or not at all.
func Save(path string, set Set) error {
	return internal.Save(path, set)
}

// Load reads what Save wrote.
func Load(path string) (set Set, err error) {
	return internal.Load(path)
}

// LoadPacked is Load with the replays packed, and left out of the set: its list of them is empty where the file has one, and nil where it has none. They
// are nil then too.
func LoadPacked(path string) (set Set, replays *Replays, err error) {
	return internal.LoadPacked(path)
}

// OpenMongo connects to the server that a URL names. The caller must Disconnect the client.
func OpenMongo(address string) (*mongo.Client, error) {
	return internal.OpenMongo(address)
}

// EachDocument reads all documents of a service: it may choose its database itself, whatever its URL names.
func EachDocument(ctx context.Context, client *mongo.Client, each func(collection *mongo.Collection, document bson.Raw) error) error {
	return internal.EachDocument(ctx, client, each)
}

// HasUniqueIndex says whether at most one document of a collection has the same values in these fields.
func HasUniqueIndex(ctx context.Context, collection *mongo.Collection, fields []string) (bool, error) {
	return internal.HasUniqueIndex(ctx, collection, fields)
}

// MySQL begins the address of a MySQL or MariaDB database; what follows is for Go's driver. Any other address is that of a PostgreSQL database.
const MySQL = internal.MySQL

// FromProvider reads the payment provider's ledger: GET base/v1/charges, a JSON array. An empty ledger is an empty slice.
func FromProvider(ctx context.Context, base string) ([]Charge, error) {
	return internal.FromProvider(ctx, base)
}

// Read runs the queries of q on the database at dsn, in one REPEATABLE READ READ ONLY transaction, so that all rows are of one moment. It sets Closing,
// Orders, Audits, Replays and Records. Those without a query stay nil.
func Read(ctx context.Context, dsn string, q Queries) (Set, error) {
	return internal.Read(ctx, dsn, q)
}

// ReadAccounts runs only the account and position queries, for the balances before the first request.
func ReadAccounts(ctx context.Context, dsn string, q Queries) (accounts []Account, err error) {
	return internal.ReadAccounts(ctx, dsn, q)
}

const (
	// RedisTable stands for Redis where others name a table.
	RedisTable = internal.RedisTable
	// Members and Items end the names of the sizes of sets and lists.
	Members, Items = internal.Members, internal.Items
)

// RedisNumbers reads the numbers in Redis that do not expire, such as balances: by the key, and by the field where the key is a hash. It returns none if there are too
// many keys.
func RedisNumbers(ctx context.Context, addr string) (numbers map[string]float64, err error) {
	return internal.RedisNumbers(ctx, addr)
}

// RedisPattern is the name of a number without what stands for one user, order or request.
func RedisPattern(name string) string {
	return internal.RedisPattern(name)
}

// Replays are packed replay audit rows. A long run leaves millions, one for nearly every repeated request. Those of a key differ only in id, operation
// and time, so the rest is stored once. A nil pointer means that the rows were not queried. The zero value is empty and ready to use.
type Replays = internal.Replays

// PackReplays packs rows; nil stays nil.
func PackReplays(rows []Audit) *Replays {
	return internal.PackReplays(rows)
}

// Resources is what the servers held at one moment.
type Resources = internal.Resources

// Held is what one server process held, by its own metrics. A figure that it does not publish is -1; a pool that it does not publish is absent.
type Held = internal.Held

// Pool is one pool of database connections.
type Pool = internal.Pool

// ReadResources reads the metrics of every replica and the sessions of the database at dsn. It returns an error if a replica does not answer, but not
// if the database does not.
func ReadResources(ctx context.Context, urls []string, dsn string) (Resources, error) {
	return internal.ReadResources(ctx, urls, dsn)
}

// ReadHeld reads the metrics of one server. A URL without a path means its /metrics.
func ReadHeld(ctx context.Context, address string) (Held, error) {
	return internal.ReadHeld(ctx, address)
}

// ReadDeadlocks returns how many deadlocks PostgreSQL has ended in a database. The sessions that met them must be closed: only then the number is complete.
func ReadDeadlocks(ctx context.Context, dsn string) (n int64, err error) {
	return internal.ReadDeadlocks(ctx, dsn)
}

// ReadLeftOpen returns the last statements of transactions that have written or locked rows, and in which nothing has happened for some time.
func ReadLeftOpen(ctx context.Context, dsn string, idle time.Duration) (statements []string, err error) {
	return internal.ReadLeftOpen(ctx, dsn, idle)
}

// Table is a table with its rows.
type Table = internal.Table

// Row is a row of a table. Its key is that of the table, and "" if the table has none.
type Row = internal.Row

// Place is a text to search for credentials, line by line.
type Place = internal.Place

// Pattern recognises a credential by its form. Match is slow, so it is tried only on lines that contain Trigger, in lower or upper case.
type Pattern = internal.Pattern

// Patterns are the forms of credentials that are searched for in addition to the known secrets.
var Patterns = *internal.Patterns

// ScanSecrets searches places for the known secrets and for Patterns. Each row that it returns names the place, the line (from 1) and the kind of
// credential, never the credential itself. scanned counts the lines. Secrets shorter than 8 bytes are ignored: they would match by chance.
func ScanSecrets(places []Place, secrets []string) (found []history.Row, scanned int64, err error) {
	return internal.ScanSecrets(places, secrets)
}

// RecordBodies returns the stored answers as places to search, each named by its record.
func RecordBodies(records []Record) []Place {
	return internal.RecordBodies(records)
}

// Source is one place where the executions of a target are counted.
type Source = internal.Source

// Execution is one execution that a source shows.
type Execution = internal.Execution

// Owner is the name of a user's key in Execution.Owner.
func Owner(key string, user int64) string {
	return internal.Owner(key, user)
}

// FieldNames says which members of a source's JSON hold the names and ids.
type FieldNames = internal.FieldNames

// FromLedger converts the provider's charges to executions.
func FromLedger(charges []Charge) []Execution {
	return internal.FromLedger(charges)
}

// FromOutput reads executions that a command has printed: a JSON array of objects, or the objects one after the other. name is the member that holds the key or
// the token. An object without the member id is known by its place. Requests without a key may have no name.
func FromOutput(output []byte, name string) ([]Execution, error) {
	return internal.FromOutput(output, name)
}

// FromHTTP reads a JSON array of executions, one object each.
func FromHTTP(ctx context.Context, url string, headers map[string]string, n FieldNames) ([]Execution, error) {
	return internal.FromHTTP(ctx, url, headers, n)
}

// FromLines reads executions from files with one on each line: as JSON by n, or by a pattern with a group named key or token. It ignores other lines. If
// there are several files, it ignores missing ones.
func FromLines(paths []string, n FieldNames, pattern *regexp.Regexp) ([]Execution, error) {
	return internal.FromLines(paths, n, pattern)
}

// ErrQuery is wrapped by errors about SQL that the database refuses or that lacks a column.
var ErrQuery = internal.ErrQuery

// TableMissing says whether a query was refused because a table does not exist. Some services create their tables at the first request.
func TableMissing(err error) bool {
	return internal.TableMissing(err)
}

// Query is a target's own query, as the database understands it.
type Query = internal.Query

// Preparer is a connection or a transaction.
type Preparer = internal.Preparer

// Describe asks the database which columns a query has. One of them must be by, unless that is "".
func Describe(ctx context.Context, conn Preparer, sql, by string) (Query, error) {
	return internal.Describe(ctx, conn, sql, by)
}

// FromSQL runs a target's own query and returns the rows whose column by is one of names.
func FromSQL(ctx context.Context, dsn, sql, by string, names []string) (list []Execution, err error) {
	return internal.FromSQL(ctx, dsn, sql, by, names)
}

// Totals are the sums of all numeric columns in a database, and the numbers of rows.
type Totals = internal.Totals

// Sum is what a total is of: a column, or the rows of a table if it names none.
type Sum = internal.Sum

// Stores are where a service keeps its data.
type Stores = internal.Stores

// TotalsReader reads the totals several times. PostgreSQL is asked on one connection, because a new one takes longer than the question.
type TotalsReader = internal.TotalsReader

// Repeated is a total that a request changes, and changes again each time when it is repeated.
type Repeated = internal.Repeated

// Drift is a total that the requests of a run have changed otherwise than the same requests one after the other.
type Drift = internal.Drift

// DriftTable is the table that counterexamples name for a total.
const DriftTable = internal.DriftTable

// Amount writes a number as people do, and not as 5e+08.
func Amount(n float64) string {
	return internal.Amount(n)
}

// PoolWaits is how often, and for how long in total, requests have waited for a connection since the server started.
type PoolWaits = internal.PoolWaits

// ReadPoolWaits reads the sum over all pools of one server. A URL without a path means its /metrics. published is false if the server has no such metrics.
func ReadPoolWaits(ctx context.Context, address string) (w PoolWaits, published bool, err error) {
	return internal.ReadPoolWaits(ctx, address)
}

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.Patterns = &Patterns
}
