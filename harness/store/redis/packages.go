package redisstore

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/base/install"
)

// packaged is store.Driver.Server.
func packaged(string) install.Server {
	server := install.Redis
	server.Packages = packages
	return server
}

// packages is install.Server.Packages.
func packages(v install.Version) (conda, brew string) {
	switch {
	case v.Product == "Valkey":
		return "valkey-server", "valkey"
	case v.Major() < 6:
		return "", ""
	}
	return fmt.Sprint("redis-server=", v.Major()), "redis"
}
