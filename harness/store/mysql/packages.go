package mysqlstore

import "github.com/idemstorm/idemstorm/harness/base/install"

// packaged is store.Driver.Server.
func packaged(string) install.Server {
	server := install.MySQL
	server.Packages = packages
	return server
}

// packages is install.Server.Packages.
func packages(v install.Version) (conda, brew string) {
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
