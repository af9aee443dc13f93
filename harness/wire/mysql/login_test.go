//go:build live

package mysqlwire_test

import (
	"crypto/sha1"
	"crypto/sha256"
	"crypto/subtle"
	"database/sql"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

// The proof of a password is random bytes, so it may look like any command.
func TestLogInsWithAPluginSwitchNeverHang(t *testing.T) {
	addr, firstBytes := follow(t, nil), map[byte]bool{}
	for range 5000 {
		firstBytes[logInWithSwitch(t, addr)[0]] = true
	}
	if !firstBytes[0x12] && !firstBytes[0x1e] {
		t.Error("no proof began like a request for the binary log")
	}
}

// logInWithSwitch names a plugin that the account does not use, logs in with the right one, and sends a ping.
func logInWithSwitch(t *testing.T, addr string) (proof []byte) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	read := func() string {
		header := make([]byte, 4)
		_, err := io.ReadFull(conn, header)
		payload := make([]byte, binary.LittleEndian.Uint16(header))
		if err == nil {
			_, err = io.ReadFull(conn, payload)
		}
		if err != nil {
			t.Fatalf("after the proof %x: %v", proof, err)
		}
		return string(payload)
	}
	write := func(sequence byte, payload string) {
		if _, err := conn.Write(append([]byte{byte(len(payload)), 0, 0, sequence}, payload...)); err != nil {
			t.Fatal(err)
		}
	}
	const flags = "\x01\x82\x08\x00" // protocol 4.1 with plugins
	user, password := server.User()
	read()
	write(1, flags+"\x00\x00\x00\x01\x2d"+strings.Repeat("\x00", 23)+user+"\x00\x00sha256_password\x00")
	request, switched := strings.CutPrefix(read(), "\xfe")
	if !switched {
		t.Fatalf("the server did not switch the plugin: %q", request)
	}
	plugin, nonce, _ := strings.Cut(request, "\x00")
	proof = prove(plugin, []byte(password), []byte(nonce[:20]))
	write(3, string(proof))
	answer := read()
	if answer == "\x01\x03" { // MySQL has found the password in its cache
		answer = read()
	}
	write(0, "\x0e")
	if pong := read(); answer[0] != 0 || pong[0] != 0 {
		t.Fatalf("log-in: %q, ping: %q", answer, pong)
	}
	write(0, "\x01")
	_, _ = io.Copy(io.Discard, conn) // the server closes first, so that no port of a client stays in use
	return proof
}

func prove(plugin string, password, nonce []byte) []byte {
	if plugin == "mysql_native_password" {
		once := sha1.Sum(password)
		twice := sha1.Sum(once[:])
		mask := sha1.Sum(slices.Concat(nonce, twice[:]))
		return mask[:subtle.XORBytes(mask[:], mask[:], once[:])]
	}
	once := sha256.Sum256(password)
	twice := sha256.Sum256(once[:])
	mask := sha256.Sum256(slices.Concat(twice[:], nonce))
	return mask[:subtle.XORBytes(mask[:], mask[:], once[:])]
}

func TestAClientMayRequireTLS(t *testing.T) {
	want := everything(t, open(t, server.Addr()))
	// This empties MySQL's cache of passwords. Then a client sends the password itself, which the server takes only over TLS.
	if err := server.Execute(t.Context(), "FLUSH PRIVILEGES"); err != nil {
		t.Fatal(err)
	}
	steps := &script{act: func(s *mysqlwire.Step) (a wire.Action) {
		if s.SQL == "DO 2" {
			a.Verb = wire.CutAfter
		}
		return a
	}}
	db, err := sql.Open("mysql", server.DSN(follow(t, steps))+"&tls=skip-verify")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	if got := everything(t, db); got != want {
		t.Errorf("directly:\n%s\nwith TLS through the proxy:\n%s", want, got)
	}
	if _, err := db.ExecContext(t.Context(), "DO 2"); err == nil {
		t.Error("the controller could not cut an encrypted connection")
	}
}
