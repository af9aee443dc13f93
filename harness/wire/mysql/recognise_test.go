package mysqlwire

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
)

func TestOnlyAClientOfMySQLAnswersTheGreeting(t *testing.T) {
	for _, tls := range []string{"false", "skip-verify"} {
		client, server := net.Pipe()
		config := mysql.NewConfig()
		config.TLSConfig, config.Logger = tls, &mysql.NopLogger{}
		config.DialFunc = func(context.Context, string, string) (net.Conn, error) { return client, nil }
		connector, err := mysql.NewConnector(config)
		if err != nil {
			t.Fatal(err)
		}
		go connector.Connect(t.Context())
		if !AnswersGreeting(server) {
			t.Errorf("tls=%s: the client is not recognised", tls)
		}
		server.Close()
	}
	for _, says := range []string{"", "EHLO shop\r\n", strings.Repeat("\x00", 64), string(packet(1, []byte(trialGreeting)))} {
		other := struct {
			io.Reader
			io.Writer
		}{strings.NewReader(says), io.Discard}
		if AnswersGreeting(other) {
			t.Errorf("%q is taken for MySQL", says)
		}
	}
}
