package dialled_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// folderWith is the top of a repository. In the texts, | ends a line.
func folderWith(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir, files[".git"] = t.TempDir(), ""
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.ReplaceAll(text, "|", "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestEachFormOfAnAddressIsRedirected(t *testing.T) {
	const evidence = "evidence: {executions: 'SELECT id, key FROM orders'}"
	for _, c := range []struct{ dotenv, file, want string }{
		{"DB_HOST=h|DB_PORT=7|DB_USER=a|DB_PASS=b|DB_NAME=c", "", "DB_HOST=<host>|DB_NAME=<name>|DB_PASS=<password>|DB_PORT=<port>|DB_USER=<user>"},
		{"db_server=h|db_user=a|db_pwd=|db_name=c", "", "db_name=<name>|db_port=<port>|db_pwd=<password>|db_server=<host>|db_user=<user>"},
		{
			"DB_PORT=7|DB_USER=a|DB_PASS=b|POSTGRES_DB=c", "",
			"DB_DATABASE=<name>|DB_HOST=<host>|DB_NAME=<name>|DB_PASS=<password>|DB_PORT=<port>|DB_USER=<user>|POSTGRES_DB=<name>",
		},
		{"A_URL=jdbc:postgresql://h/a|A_USERNAME=me", "", "A_URL={{jdbc_url>|A_USERNAME=<user>"},
		{"A=host=h port=5432 user=me dbname=a sslmode=disable", "", "A=host=<host> port=<port> user=<user> dbname=<name> sslmode=disable"},
		{"A=Server=h;Port=5432;User Id=me;Pwd=x", "", "A=Server=<host>;Port=<port>;User Id=<user>;Pwd=<password>"},
		{"A=me:x@tcp(h:3306)/a?parseTime=true", "", "A=<user>:<password>@tcp(<host>:<port>)/<name>?parseTime=true"},
		{"REDIS_HOST=h|REDIS_PASSWORD=x", "", "REDIS_HOST=via|REDIS_PORT=1"},
		{"A=rediss://:x@h/2?ssl_cert_reqs=none|B=redis+unix:///run/a.sock", "", "A=redis://:x@via:1/2|B=redis://via:1"},
		{"A=mongodb://me:x@h:2,i:3/shop?tls=true&w=1", "", "A=mongodb://me:x@via:1/shop?w=1"},
		{"A=h:9092,i:9092|B=nats://h,nats://i|C=amqp://h/shop", "", "A=via:1|B=nats://via:1|C=amqp://via:1/shop"},
		{"A_HOST=h|A_PORT=7", `stores: {"h:7": redis}`, "A_HOST=via|A_PORT=1"},
		{"SMTP_HOST=h|SMTP_PORT=587", "sealed: true", "SMTP_HOST=via|SMTP_PORT=1"},
		{"APP_HOST=localhost|APP_PORT=7|APP_NAME=a|RABBITMQ_VHOST=a|POSTGRES_HOST_AUTH_METHOD=trust|A=http://h", "", ""},
		{"A=redis://localhost|REDIS_HOST=127.0.0.1|B=redis://h", "allow: [A, h]", ""},
		{"A=redis://h|B=postgres://h/a", evidence, "A=redis://via:1|B=<url>"},
	} {
		dir := folderWith(t, map[string]string{
			".env": c.dotenv, ".env.production": "LIVE=redis://live", "requirements.txt": "asyncpg",
			"a.yaml": "version: 6|start: {command: [serve]}|request: {path: /a}|" + c.file,
		})
		file, err := target.Load(filepath.Join(dir, "a.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		r, env := dialled.NewRedirector(file, drivers.All), map[string]string{}
		r.Directory = dialled.NewDirectory(project.Read(dir, nil), drivers.All) // without the variables of this shell
		for _, one := range r.Redirects(nil, nil) {
			if peer.OwnParts(one.Kind) != nil {
				maps.Copy(env, one.ToOwnDatabase())
			} else {
				maps.Copy(env, one.To("via:1"))
			}
		}
		var lines []string
		for _, name := range slices.Sorted(maps.Keys(env)) {
			lines = append(lines, name+"="+env[name])
		}
		if got := strings.NewReplacer("{{database_", "<", "{{mysql_", "<", "}}", ">").Replace(strings.Join(lines, "|")); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.dotenv, got, c.want)
		}
	}
}

func TestTheKindOfADatabaseIsNeverADefault(t *testing.T) {
	for _, c := range []struct{ manifest, text, setting, want string }{
		{"package.json", `{"name": "mysql", "dependencies": {"pg": "8"}}`, "", "postgres"},
		{"package.json", `{"dependencies": {"pg": "8", "mysql2": "3"}}`, "", ""},
		{"package.json", `{"dependencies": {"pg": "8", "mysql2": "3"}}`, "DATABASE_DIALECT=mariadb", "mysql"},
		{"go.mod", "require (|github.com/jackc/pgx/v5 v5.0.0|github.com/go-sql-driver/mysql v1.0.0 // indirect|)", "", "postgres"},
		{"requirements.txt", "PyMySQL==1.1|# psycopg2", "", "mysql"},
		{"package.json", "{", "", ""},
	} {
		dotenv := "DATABASE_HOST=localhost|DATABASE_PORT=5434|DATABASE_NAME=shop|" + c.setting
		d := dialled.NewDirectory(project.Read(folderWith(t, map[string]string{".env": dotenv, c.manifest: c.text}), nil), drivers.All)
		s := d.Survey(t.Context(), target.Stated{}, func([]string) string { return "" })
		if got := s.Stores["localhost:5434"].Kind; got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.text, c.setting, got, c.want)
		}
	}
}

func TestOnlyAStoreThatTheServiceGetsIsCalledThrowaway(t *testing.T) {
	for reach, want := range map[dialled.Reach]int{dialled.BySeal: 2, dialled.ByVariables: 1, dialled.Contained: 0} {
		d := directory(t, "BROKERS=localhost:9092", "services: {db: {image: postgres}}")
		d.Reach = reach
		lines := d.Survey(t.Context(), target.Stated{}, func([]string) string { return "" }).Lines
		if strings.Count(strings.Join(lines, "\n"), "throwaway") != want {
			t.Errorf("want %d promises in %q", want, lines)
		}
	}
}
