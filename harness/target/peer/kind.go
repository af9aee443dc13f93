// Package peer says what is at an address that a service connects to: which variable holds the address, whether it is a
// store, and which line of a target file names it. It sends nothing to the address.
package peer

import (
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The kinds of stores for which a target file has a field.
const (
	PostgreSQL = "PostgreSQL"
	MySQL      = "MySQL"
	Redis      = "Redis"
)

// kind is what a store is recognised by. An address that fits none is still an unnamed connection.
type kind struct {
	name     string
	schemes  string // of its URLs
	programs string // its processes, their users and its images; the names of its Unix sockets have one of these too
	ports    string // the first is the default of its URLs
}

var kinds = []kind{
	{PostgreSQL, "postgres postgresql postgis pgsql cockroachdb ecto", "postgres postmaster pgbouncer pgsql cockroach pgvector timescaledb", "5432 6432 26257"},
	{MySQL, "mysql mysql2 mariadb trilogy", "mysqld mariadbd mysql percona", "3306"},
	{Redis, "redis rediss valkey valkeys", "redis-server valkey-server keydb-server dragonfly redis valkey", "6379 26379"},
	{"MongoDB", "mongodb", "mongod mongos mongodb mongo", "27017"},
	{"Memcached", "memcached memcache", "memcached memcache", "11211"},
	{"SQL Server", "sqlserver mssql", "sqlservr", "1433"},
	{"Oracle", "oracle", "tnslsnr", "1521"},
	{"Cassandra", "cassandra", "cassandra scylla", "9042"},
	{"ClickHouse", "clickhouse", "clickhouse clickhouse-serv", ""},
	{"Elasticsearch", "elasticsearch opensearch", "elasticsearch opensearch", "9200"},
	{"Neo4j", "neo4j bolt", "neo4j", "7687"},
	{"RabbitMQ", "amqp amqps", "rabbitmq", "5672 5671"},
	{"Kafka", "kafka", "kafka redpanda", "9092"},
	{"NATS", "nats", "nats-server", "4222"},
	{"etcd", "etcd", "etcd", "2379"},
	{"ZooKeeper", "zookeeper", "zookeeper", "2181"},
	{"Consul", "consul", "consul", "8500"},
}

// Signs are what a store is recognised by.
type Signs struct {
	Schemes  []string // of its URLs
	Ports    []int    // the first is the default of its URLs
	Programs []string // its processes, and the names of its images
}

// SignsOf returns those of a well-known store.
func SignsOf(name string) Signs {
	k := findKind(func(k kind) bool { return k.name == name })
	s := Signs{Schemes: strings.Fields(k.schemes), Programs: strings.Fields(k.programs)}
	for digits := range strings.FieldsSeq(k.ports) {
		port, _ := strconv.Atoi(digits) // the table has only numbers
		s.Ports = append(s.Ports, port)
	}
	return s
}

// And adds signs that are too weak to refuse a connection for, but good enough to answer it.
func (s Signs) And(ports []int, programs ...string) Signs {
	s.Ports, s.Programs = slices.Concat(s.Ports, ports), slices.Concat(s.Programs, programs)
	return s
}

func findKind(fits func(kind) bool) kind {
	if i := slices.IndexFunc(kinds, fits); i >= 0 {
		return kinds[i]
	}
	return kind{}
}

func has(words, word string) bool { return slices.Contains(strings.Fields(words), word) }

// kindOfScheme also takes schemes with a driver, such as postgresql+asyncpg and jdbc:mysql.
func kindOfScheme(scheme string) kind {
	parts := strings.FieldsFunc(strings.ToLower(scheme), func(c rune) bool { return c == '+' || c == ':' })
	return findKind(func(k kind) bool { return slices.ContainsFunc(parts, func(p string) bool { return has(k.schemes, p) }) })
}

func kindOfProgram(program string) kind {
	return findKind(func(k kind) bool { return has(k.programs, program) })
}

func kindOfPort(port string) kind { return findKind(func(k kind) bool { return has(k.ports, port) }) }

// kindOfSocket takes paths such as /tmp/.s.PGSQL.5432 and /run/mysqld/mysqld.sock.
func kindOfSocket(path string) kind {
	words := strings.FieldsFunc(strings.ToLower(filepath.Base(path)), func(c rune) bool { return c < 'a' || c > 'z' })
	return findKind(func(k kind) bool {
		return slices.ContainsFunc(words, func(w string) bool { return has(k.programs, w) })
	})
}

// KindAt is the store that is usual at the port of host:port, or at the path of a Unix socket; "" for none.
func KindAt(addr string) string {
	if _, port, err := net.SplitHostPort(addr); err == nil {
		return kindOfPort(port).name
	}
	return kindOfSocket(addr).name
}

// KindOfImage is the store that an image runs, such as postgis or redis-stack-server; "" for none. Tools such as
// redis-commander and postgres-exporter are no stores.
func KindOfImage(image string) string {
	image = imageEdition.ReplaceAllString(image, "")
	return findKind(func(k kind) bool { return has(k.schemes, image) || has(k.programs, image) }).name
}

var imageEdition = regexp.MustCompile(`^cp-|(-(server|stack|community|enterprise|ha|native|alpine))+$`)

// UsualPort is the first port of a store; 0 for none.
func UsualPort(name string) int {
	if ports := SignsOf(name).Ports; len(ports) > 0 {
		return ports[0]
	}
	return 0
}
