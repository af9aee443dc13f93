//go:build live

package postgres

import (
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
)

func TestAClusterIsSetUpLikeAUsualServer(t *testing.T) {
	c, err := Start(t.Context(), Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Stop()
	if err := c.CreateDatabase(t.Context(), "shop"); err != nil {
		t.Fatal(err)
	}
	if err := c.UseSCRAM(t.Context()); err != nil {
		t.Fatal(err)
	}
	if scheme, _, _ := strings.Cut(c.DSN("shop"), ":"); scheme != "postgresql" {
		t.Errorf("the scheme of the URL is %s", scheme)
	}
	conn, err := pgx.Connect(t.Context(), c.DSN("shop"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var alike bool
	if err := conn.QueryRow(t.Context(), `SELECT 'É' ILIKE 'é' AND upper('łódź') = 'ŁÓDŹ'`).Scan(&alike); err != nil || !alike {
		t.Errorf("letters beyond ASCII have no case: %v", err)
	}

	bouncer, err := c.StartBouncer(t.Context(), BouncerOptions{Database: "shop", Clients: 5, Sessions: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer bouncer.Kill()
	for name, addr := range map[string]string{"the server": c.Addr(), "PgBouncer": bouncer.Addr()} {
		raw, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer raw.Close()
		client := pgproto3.NewFrontend(raw, raw)
		client.Send(&pgproto3.StartupMessage{ProtocolVersion: 3 << 16, Parameters: map[string]string{"user": Superuser, "database": "shop"}})
		if err := client.Flush(); err != nil {
			t.Fatal(err)
		}
		asked, err := client.Receive()
		if _, scram := asked.(*pgproto3.AuthenticationSASL); !scram {
			t.Errorf("%s asks for %T, not for SCRAM: %v", name, asked, err)
		}
	}
}

func TestAMissingLocaleIsPassedOver(t *testing.T) {
	usual := locales
	defer func() { locales = usual }()
	locales = append([]string{"xx_XX.UTF-8"}, usual...)
	c, err := Start(t.Context(), Options{Fast: true, CacheDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Stop(); err != nil {
		t.Error(err)
	}
}
