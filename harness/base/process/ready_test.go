package process

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheEndOfALogBeginsWithTheError(t *testing.T) {
	trace := strings.Repeat("\tat some place\n", 30)
	for text, want := range map[string][]string{
		"":                                {},
		"\x1b[2J\x1b[Hup\n":               {"up"},
		"up\n\nready\n":                   {"up", "ready"},
		"up\npanic: no paper\n\n" + trace: {"panic: no paper", "\tat some place", "\tat some place"},
		"boot.rb:3:in `require': cannot load such file -- listen (LoadError)\n" + trace:               {"boot.rb:3:in `require': cannot load such file -- listen (LoadError)", "\tat some place", "\tat some place"},
		"Error: read ECONNRESET\n" + trace + "Emitted 'error' event on Client instance at:\n" + trace: {"Error: read ECONNRESET", "\tat some place", "\tat some place"},
		trace + "one\nTypeError: x is no y\nby":                                                       {"one", "TypeError: x is no y", "by"},
	} {
		path := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := LastLines(path, 3)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %q, %v, want %q", text, got, err, want)
		}
	}
}

func TestAFrameOrAMemberIsNotTakenForTheError(t *testing.T) {
	const cause = "Error: no paper"
	for _, detail := range []string{
		"    at Packet.asError (/app/packet.js:7:1)", "\tat com.shop.SQLError.createSQLException(SQLError.java:120)",
		"\tfrom /app/error.rb:3:in 'raise'", "#0 /app/Exception.php(4): run()", "\t/go/src/runtime/panic.go:770 +0x132", "  fatal: true,",
	} {
		if got := Tail("up\n"+cause+"\n"+strings.Repeat(detail+"\n", 9), 3); got[0] != cause {
			t.Errorf("the end of the log is %q", got)
		}
	}
}

func TestAProcessThatEndsByItselfIsToldFromOneThatWasStopped(t *testing.T) {
	launch := func(script string) *Process {
		p, err := Start(Spec{Path: "/bin/sh", Args: []string{"-c", script}, Log: filepath.Join(t.TempDir(), "log")})
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	crashed := launch("exit 3")
	<-crashed.Exited()
	if err := crashed.Kill(); err != nil { // too late
		t.Fatal(err)
	}
	if e, ended := crashed.ExitStatus(); !ended || e != (ExitStatus{ByItself: true, Code: 3}) {
		t.Errorf("%+v", e)
	}
	stopped := launch("sleep 60")
	if _, ended := stopped.ExitStatus(); ended {
		t.Error("it still runs")
	}
	if err := stopped.Kill(); err != nil {
		t.Fatal(err)
	}
	if e, ended := stopped.ExitStatus(); !ended || e != (ExitStatus{Code: -1, Signal: "killed"}) {
		t.Errorf("%+v", e)
	}
}
