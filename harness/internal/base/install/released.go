package install

import "fmt"

// Released packages start these servers too, and cannot import their drivers. Each other driver describes its own.
var (
	PostgreSQL = Server{
		Title: "PostgreSQL", Programs: []string{"postgres"}, Conda: "postgresql=17", Brew: "postgresql@17",
		VersionFlag: "--version",
		Debian:      []string{"postgresql"}, Unpacked: []Unpacked{{Pattern: "usr/lib/postgresql/*/bin/*"}},
		MajorOnly: true, Packages: postgresPackages,
		Images: map[string]Version{
			"postgres": {Product: "PostgreSQL"}, "postgresql": {Product: "PostgreSQL"},
			"pgvector": {Product: "PostgreSQL", Addons: "pgvector"},
		},
	}
	Redis = Server{
		Title: "Redis", Programs: []string{"redis-server"}, Conda: "redis-server", Brew: "redis",
		VersionFlag: "--version",
		Debian:      []string{"redis-server"}, Unpacked: []Unpacked{{Pattern: "usr/bin/redis-server"}},
		Forks: []string{"Valkey"}, Packages: redisPackages, Images: map[string]Version{"redis": {Product: "Redis"}},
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
		Forks: []string{"MariaDB"}, Packages: mysqlPackages,
		Images: map[string]Version{"mysql": {Product: "MySQL"}, "mysql-server": {Product: "MySQL"}},
	}
)

func postgresPackages(v Version) (conda, brew string) {
	if v.Major() < 13 {
		return "", ""
	}
	return "postgresql=" + v.Number, "postgresql@" + v.Number
}

func redisPackages(v Version) (conda, brew string) {
	switch {
	case v.Product == "Valkey":
		return "valkey-server", "valkey"
	case v.Major() < 6:
		return "", ""
	}
	return fmt.Sprint("redis-server=", v.Major()), "redis"
}

func mysqlPackages(v Version) (conda, brew string) {
	switch {
	case v.Product == "MariaDB":
		return "", "mariadb" // conda-forge has no server of it
	case v.Number == "8.0":
		return "mysql=8.0", "mysql@8.0"
	case v.Major() == 8:
		return "mysql=8.4", "mysql@8.4"
	case v.Major() > 8, v.Number == "":
		return "mysql", "mysql"
	}
	return "", ""
}
