package install

// The packages below store/server start these servers too, and cannot import their drivers. Each other driver describes its own.
var (
	PostgreSQL = Server{
		Title: "PostgreSQL", Programs: []string{"postgres"}, Conda: "postgresql=18", Brew: "postgresql@18",
		VersionFlag: "--version",
		Debian:      []string{"postgresql"}, Unpacked: []Unpacked{{Pattern: "usr/lib/postgresql/*/bin/*"}},
		MajorOnly: true,
		Images: map[string]Version{
			"postgres": {Product: "PostgreSQL"}, "postgresql": {Product: "PostgreSQL"},
			"pgvector": {Product: "PostgreSQL", Addons: "pgvector"},
		},
	}
	Redis = Server{
		Title: "Redis", Programs: []string{"redis-server"}, Conda: "redis-server", Brew: "redis",
		VersionFlag: "--version",
		Debian:      []string{"redis-server"}, Unpacked: []Unpacked{{Pattern: "usr/bin/redis-server"}},
		Forks: []string{"Valkey"}, Images: map[string]Version{"redis": {Product: "Redis"}},
	}
	// MariaDB's package also has a mysqld, which is the same program.
	MySQL = Server{
		Title: "MySQL", Programs: []string{"mariadbd", "mysqld"}, Conda: "mysql", Brew: "mysql",
		VersionFlag: "--version",
		Debian:      []string{"mariadb-server-core", "mariadb-client-core", "mariadb-client"},
		Unpacked: []Unpacked{
			{Pattern: "usr/sbin/mariadbd", PrefixFlag: "--basedir"},
			{Pattern: "usr/bin/mariadb-install-db", PrefixFlag: "--basedir"},
			{Pattern: "usr/bin/mariadb"},
			{Pattern: "usr/bin/mariadb-dump"},
		},
		Forks:  []string{"MariaDB"},
		Images: map[string]Version{"mysql": {Product: "MySQL"}, "mysql-server": {Product: "MySQL"}},
	}
)
