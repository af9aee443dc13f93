package postgres

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

func TestAConnectionIsLedThroughAProxy(t *testing.T) {
	for dsn, user := range map[string]string{
		"postgres://u:p%40ss@db.example:6000/shop?sslmode=require&application_name=a%20b": "u",
		"postgres:///shop?host=/run/postgresql&port=6000&user=v&application_name=a%20b":   "v",
		"host=db.example port=6000 user=w dbname=shop application_name='a b'":             "w",
	} {
		led, err := ProxyDSN(dsn, "127.0.0.1:7777")
		check(t, err)
		config, err := pgx.ParseConfig(led)
		check(t, err)
		if got := address(config); got != "127.0.0.1:7777" || config.TLSConfig != nil || len(config.Fallbacks) > 0 {
			t.Errorf("%s leads to %s", led, got)
		}
		if config.User != user || config.Database != "shop" || config.RuntimeParams["application_name"] != "a b" {
			t.Errorf("%s lost something of %s", led, dsn)
		}
	}
}

func TestAnErrorDoesNotShowThePassword(t *testing.T) {
	const dsn = "postgres://u:s3cret@host:port/db"
	_, viaErr := ProxyDSN(dsn, "127.0.0.1:1")
	_, externalErr := CreateOnServer(t.Context(), dsn)
	for _, err := range []error{viaErr, externalErr} {
		if err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("got %v", err)
		}
	}
}
