package install

import (
	"context"
	"strings"
	"testing"
)

func TestAProgramTellsItsProductAndVersion(t *testing.T) {
	for _, c := range []struct {
		server     Server
		says, want string
	}{
		{PostgreSQL, "postgres (PostgreSQL) 15.8 (Debian 15.8-0+deb12u1)", "PostgreSQL 15"},
		{PostgreSQL, "postgres (PostgreSQL) 19beta1", "PostgreSQL 19"},
		{MySQL, "/opt/my 5.7/mysqld  Ver 8.4.2 for Linux on x86_64", "MySQL 8.4"},
		{MySQL, "mariadbd  Ver 10.11.6-MariaDB-0+deb12u1", "MariaDB 10.11"},
		{Redis, "Valkey server v=9.1.0 sha=0", "Valkey 9.1"},
		{Redis, "", ""},
	} {
		machine(t, map[string]string{"server": "echo '" + c.says + "'"})
		if got := c.server.VersionOf(t.Context(), "server").String(); got != c.want {
			t.Errorf("%q is %q, want %q", c.says, got, c.want)
		}
	}
}

func TestAServerIsInstalledOnlyIfThatOfTheMachineDoesNotCoverAVersion(t *testing.T) {
	const installs = `[ $8 = alpha=4 ] && exit 1; mkdir -p "$4/bin"; printf '#!/bin/sh\necho %s' $8 >"$4/bin/alphad"
		[ $8 = alpha=5 ] && echo broken >"$4/bin/alphad"; chmod +x "$4/bin/alphad"`
	s := machine(t, map[string]string{"alphad": "echo 2.9", "micromamba": installs})[0]
	s.VersionFlag = "--version"
	s.Packages = func(v Version) (conda, brew string) { return "alpha=" + v.Number, "" }
	for v, want := range map[Version]string{
		{"ALPHA", "1.10", ""}:   s.Find(),
		{"ALPHA", "2", ""}:      s.Find(),
		{"ALPHA", "2.10", ""}:   "alpha-2.10/bin/alphad",
		{"ALPHA", "3", "addon"}: "alpha-3-addon/bin/alphad",
		{"ALPHA", "4", ""}:      "ALPHA 4 is not installed",
		{"ALPHA", "5", ""}:      "does not run",
	} {
		got, err := s.Fit(t.Context(), User{}, v)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%v: got %q, want %q", v, got, want)
		}
	}
}

func TestHomebrewGetsEachFormulaOfAServerByItsFullName(t *testing.T) {
	s := machine(t, map[string]string{"brew": `d=${0%/*}/../opt/alpha/bin; [ "$3" = a/tap/tools ] && mkdir -p $d && cp $0 $d/alphad`})[0]
	s.Brew = "a/tap/alpha a/tap/tools"
	check(t, Get(t.Context(), User{Confirm: func(context.Context, string) bool { return true }}, s))
}
