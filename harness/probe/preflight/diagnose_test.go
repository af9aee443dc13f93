package preflight

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAServiceWithTLSIsToldFromAPlainOne(t *testing.T) {
	secure, plain := httptest.NewTLSServer(http.NotFoundHandler()), httptest.NewServer(http.NotFoundHandler())
	defer secure.Close()
	defer plain.Close()
	if !servesTLS(t.Context(), strings.Replace(secure.URL, "https", "http", 1)) || servesTLS(t.Context(), plain.URL) {
		t.Error("the two services are mixed up")
	}
}

func TestAFailureWithoutACauseChangesNoValue(t *testing.T) {
	r := refusal{afterSuccess: true}
	r.target.Request.Body.Text, r.answer.Status = `{"seat": "A1"}`, http.StatusInternalServerError
	if offers := varyValue(&r); len(offers) != 0 {
		t.Errorf("without a cause: %v", offers)
	}
	if r.storeError = "duplicate key"; len(varyValue(&r)) != 1 {
		t.Error("an error of the database leads to no repair")
	}
}
