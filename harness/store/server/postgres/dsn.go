package postgres

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
)

// connectionString is a PostgreSQL address, as a URL or as keywords. Changing a part of it
// keeps all other parts.
type connectionString struct {
	address *url.URL // nil for the keyword form
	text    string
}

func parseConnectionString(dsn string) (connectionString, error) {
	if !strings.HasPrefix(dsn, "postgres://") && !strings.HasPrefix(dsn, "postgresql://") {
		return connectionString{text: dsn}, nil
	}
	address, err := url.Parse(dsn)
	if err != nil {
		if parsing := (*url.Error)(nil); errors.As(err, &parsing) {
			err = parsing.Err // without the address, which holds the password
		}
		return connectionString{}, fmt.Errorf("parse the address of the database: %w", err)
	}
	return connectionString{address: address, text: dsn}, nil
}

// with sets a keyword. If the keyword form has one twice, the last counts.
func (s connectionString) with(keyword, value string) connectionString {
	if s.address == nil {
		quoted := strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(value)
		return connectionString{text: fmt.Sprintf("%s %s='%s'", s.text, keyword, quoted)}
	}
	address := *s.address
	query := address.Query()
	query.Set(keyword, value)
	// libpq takes a plus sign literally.
	address.RawQuery = strings.ReplaceAll(query.Encode(), "+", "%20")
	return connectionString{address: &address, text: address.String()}
}

// database names another database on the same server.
func (s connectionString) database(name string) connectionString {
	if s.address == nil {
		return s.with("dbname", name)
	}
	address := *s.address
	address.Path = "/" + name
	query := address.Query()
	query.Del("dbname") // it would override the path
	address.RawQuery = strings.ReplaceAll(query.Encode(), "+", "%20")
	return connectionString{address: &address, text: address.String()}
}

// ProxyDSN rewrites a connection string so that it leads through a proxy at addr (host:port).
// It turns TLS off, since the proxy must read the statements.
func ProxyDSN(dsn, addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", fmt.Errorf("lead a connection through a proxy: %w", err)
	}
	parsed, err := parseConnectionString(dsn)
	if err != nil {
		return "", err
	}
	parsed = parsed.with("sslmode", "disable")
	if parsed.address == nil {
		return parsed.with("host", host).with("port", port).text, nil
	}
	query := parsed.address.Query()
	query.Del("host")
	query.Del("port")
	parsed.address.RawQuery = strings.ReplaceAll(query.Encode(), "+", "%20")
	parsed.address.Host = addr
	return parsed.address.String(), nil
}

// address is the first server that a connection string names, as host:port.
func address(config *pgx.ConnConfig) string {
	return net.JoinHostPort(config.Host, strconv.Itoa(int(config.Port)))
}
