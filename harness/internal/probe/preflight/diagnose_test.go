package preflight

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
)

func TestTheTablesOfTheLastStatementComeFirst(t *testing.T) {
	got := tablesRead([]string{"SELECT 1 FROM keys", `select * from "public"."Wallet" w JOIN users u ON true`, "INSERT INTO log VALUES (1)", "UPDATE stock SET n = 1"})
	if want := []string{"stock", `"public"."Wallet"`, "users", "keys"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAServiceWithTLSIsToldFromAPlainOne(t *testing.T) {
	secure, plain := httptest.NewTLSServer(http.NotFoundHandler()), httptest.NewServer(http.NotFoundHandler())
	defer secure.Close()
	defer plain.Close()
	c := targetCheck{Client: new(service.Client)}
	if !c.servesTLS(t.Context(), strings.Replace(secure.URL, "https", "http", 1)) || c.servesTLS(t.Context(), plain.URL) {
		t.Error("the two services are mixed up")
	}
}
