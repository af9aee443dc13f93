package pgstore

import (
	"errors"
	"strings"
	"testing"
)

func TestANewerServerIsNamedWithBothVersions(t *testing.T) {
	err := explainExport(errors.New("pg_dump: error: aborting because of server version mismatch " +
		"pg_dump: detail: server version: 17.2 (Debian 17.2-1); pg_dump version: 15.8 (Debian 15.8-0)"))
	if !strings.HasPrefix(err.Error(), "it has version 17, and the test's server has 15; install PostgreSQL 17,") {
		t.Error(err)
	}
}
