package store

import (
	"crypto/tls"
	"io"
	"net"
	"strings"
	"testing"
)

func TestOnlyWordsAfterTheHandshakeShowTrust(t *testing.T) {
	set := &Set{routes: []*Route{{To: &Named{Driver: Driver{Title: "Kafka"}}}}}
	if why, _ := set.Unsupported(); why != "" {
		t.Errorf("without TLS: %s", why)
	}
	for _, words := range []string{"", "hello"} {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			_, _ = io.WriteString(tls.Client(far, &tls.Config{InsecureSkipVerify: true}), words)
		}()
		_, _ = io.ReadAll(set.routes[0].Certificate.Decrypt(near, "broker.example"))
		if why, sure := set.Unsupported(); sure || strings.Contains(why, "certificate for Kafka") != (words == "") {
			t.Errorf("after %q: %q, sure %t", words, why, sure)
		}
	}
}
