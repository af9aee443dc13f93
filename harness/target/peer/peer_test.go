package peer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func resolve(addr string) []string {
	return []string{strings.NewReplacer("localhost", "127.0.0.1", "api.example", "192.0.2.7").Replace(addr)}
}

func directory(values map[string]string, allow ...string) Directory {
	return Directory{Variables: Read(".env", values), Allow: allow, Resolve: resolve}
}

func TestAStoreIsKnownByItsEvidence(t *testing.T) {
	for _, c := range []struct{ value, addr, program, kind, variable string }{
		{"postgres://me:hunter2@localhost:7000/shop", "127.0.0.1:7000", "docker-proxy", PostgreSQL, "V"},
		{"postgresql+asyncpg://me:hun/ter2@localhost/shop", "127.0.0.1:5432", "", PostgreSQL, "V"},
		{"postgres://me:hun@ter2@pool.example:6543/shop", "192.0.2.99:6543", "", PostgreSQL, "V"},
		{"postgres:///shop?host=/var/run/postgresql", "/var/run/postgresql/.s.PGSQL.5432", "", PostgreSQL, "V"},
		{"jdbc:sqlserver://localhost;password=hun@ter2", "127.0.0.1:1433", "", "SQL Server", "V"},
		{"host=localhost port=7000 password=hunter2", "127.0.0.1:7000", "postgres", PostgreSQL, "V"},
		{"me:hunter2@tcp(localhost:3306)/shop", "127.0.0.1:3306", "", MySQL, "V"},
		{"rediss://:hunter2=@localhost:7000", "127.0.0.1:7000", "", Redis, "V"},
		{"mongodb://me:hunter2@api.example:1,localhost:7000/shop", "127.0.0.1:7000", "", "MongoDB", "V"},
		{"redis://localhost:7001", "127.0.0.1:7000", "redis-server", Redis, ""},
		{"", "127.0.0.1:11211", "", "Memcached", ""},
		{"", "/run/mysqld/mysqld.sock", "", MySQL, ""},
		{"https://me:hunter2@api.example/v1", "192.0.2.7:443", "", "", "V"},
		{"https://api.example", "192.0.2.8:443", "", "", ""},
	} {
		d := directory(map[string]string{"V": c.value})
		id := d.Identify(c.addr, c.program)
		if id.Kind != c.kind || id.Variable.Name != c.variable || id.Allowed {
			t.Errorf("%s at %s: %#v", c.value, c.addr, id)
		}
		if all := fmt.Sprint(d.Variables, id, id.Remedy(), id.Question()); strings.Contains(all, "ter2") {
			t.Errorf("the password is in %s", all)
		}
	}
}

func TestAllowTakesAnAddressAHostOrAVariable(t *testing.T) {
	for entry, want := range map[string]bool{
		"API_URL": true, "api.example": true, "api.example:443": true, "192.0.2.7": true, "192.0.2.7:443": true,
		"OTHER_URL": false, "api.example:80": false, "localhost": false, "/run/a.sock": false,
	} {
		id := directory(map[string]string{"API_URL": "https://api.example"}, entry).Identify("192.0.2.7:443", "")
		if err := CheckAllowed(entry); err != nil || id.Allowed != want {
			t.Errorf("%s: allowed is %v, %v", entry, id.Allowed, err)
		}
	}
	for _, entry := range []string{"", "6379", "redis://:hunter2@localhost", "a b", "host:", "host:99999", "*"} {
		if err := CheckAllowed(entry); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v", entry, err)
		}
	}
}

func TestTheRemedyFitsTheVariable(t *testing.T) {
	for want, values := range map[string]map[string]string{
		"redis: {env: V}, or add --redis V":           {"V": "redis://localhost:6379"},
		"redis: {address_env: V}":                     {"V": "localhost:6379"},
		`{V: "{{database_url}}"}`:                     {"V": "postgres://localhost:6379/a"},
		`{V: "postgresql+asyncpg://{{database_user}}`: {"V": "postgresql+asyncpg://localhost:6379/a"},
		`C_PORT: "{{redis_port}}"`:                    {"C_HOST": "localhost", "C_PORT": "6379"},
		"stores: {V: ":                                {"V": "mongodb://localhost:6379"},
		"read the address from a variable":            nil,
	} {
		if got := directory(values).Identify("127.0.0.1:6379", "").Remedy(); !strings.Contains(got, want) {
			t.Errorf("%q is not in %q", want, got)
		}
	}
}

func TestEnvFilesAreReadLeniently(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		".env":         "no assignment\r\nDB_PART=7000\r\nexport A=\"postgres://localhost:${DB_PART}/a\" # mine\r\n",
		".env.local":   "B='redis://localhost'",
		".env.example": "C=redis://localhost",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const want = "[{A .env postgres PostgreSQL localhost:7000 false} {B .env.local redis Redis localhost:6379 false}]"
	if got := fmt.Sprint(ReadFiles(dir)); got != want {
		t.Error(got)
	}
}
