package preflight

import (
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// A reference to the variable would keep a later command from reading the file, before it could ask.
func TestALearnedPasswordStaysOutOfTheTargetFile(t *testing.T) {
	t.Setenv(userdata.PasswordVariable, "")
	login := url.URL{Scheme: "postgres", User: url.UserPassword("shop", "made/up"), Host: "localhost:4813", Path: "/shop"}
	text, done := copyDatabase(login).edit("a.yaml", "version: 6\nstart: {command: [server]}\nrequest: {path: /}\ndata: [dev]\n")
	if !done || !strings.Contains(text, "postgres://shop@localhost:4813/shop") || os.Getenv(userdata.PasswordVariable) != "made/up" {
		t.Errorf("%v, %q: %s", done, os.Getenv(userdata.PasswordVariable), text)
	}
}
