package userdata

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

const withData = "version: 6\nstart: {command: [server]}\nrequest: {path: /}\ndata: "

func TestTheVariableCompletesOnlyALogInOnThisMachine(t *testing.T) {
	t.Setenv(PasswordVariable, "a/b")
	for data, want := range map[string]string{
		"[dev, 'mysql://app@localhost:4813/shop']":     "mysql mysql://app:a%2Fb@localhost:4813/shop",
		"[dev, 'mysql://app:own@localhost:4813/shop']": "mysql mysql://app:own@localhost:4813/shop",
		"[dev, 'mysql://app@far.example:4813/shop']":   "mysql mysql://app@far.example:4813/shop",
	} {
		if got := sourcesIn(t, fstest.MapFS{"idemstorm.yaml": {Data: []byte(withData + data)}}); got != want {
			t.Errorf("%s: %q, want %q", data, got, want)
		}
	}
}

func TestARefusedCopyNamesTheVariable(t *testing.T) {
	s := Source{lacksPassword: true, origin: store.Origin{URL: &url.URL{User: url.User("app")}}}
	got := s.namingVariable(fmt.Errorf("Access denied; %w", store.ErrLogin)).Error()
	if !strings.HasPrefix(got, "Access denied; set IDEMSTORM_DEV_PASSWORD to the password of app") {
		t.Error(got)
	}
}

func TestThePasswordIsAskedForOnce(t *testing.T) {
	t.Setenv(PasswordVariable, "")
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	go func() {
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			conn.Close()
		}
	}()
	of, err := target.Parse(t.TempDir()+"/idemstorm.yaml", fmt.Appendf(nil, "%s[dev, 'mysql://app@%s/shop']", withData, server.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	for _, typed := range []string{"", "secret"} {
		asked, c := 0, NewCopies()
		user := install.User{Password: func(context.Context, string) string { asked++; return typed }}
		for range 2 {
			if err := c.askForPassword(t.Context(), user, of); err != nil {
				t.Fatal(err)
			}
		}
		if asked != 1 || os.Getenv(PasswordVariable) != typed {
			t.Errorf("%q: asked %d times", typed, asked)
		}
	}
}
