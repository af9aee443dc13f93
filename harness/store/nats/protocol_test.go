package nats

import (
	"bufio"
	"bytes"
	"testing"
)

// FuzzAnOperationSurvivesBeingWrittenAgain also shows that no input panics.
func FuzzAnOperationSurvivesBeingWrittenAgain(f *testing.F) {
	for _, seed := range []string{
		"PUB a 1\r\nx\r\n", "pub\ta reply 0\r\n\r\n", "HPUB a 12 13\r\nNATS/1.0\r\n\r\nx\r\n", "MSG a 7 reply 1\r\nx\r\n",
		"HMSG a 7 r 12 12\r\nNATS/1.0\r\n\r\n\r\n", "SUB a queue 1\r\n", "PUB a -1\r\n", "HPUB a 9 1\r\nx\r\n", "MSG 1\r\n", "\r\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		o, err := readOp(bufio.NewReader(bytes.NewReader(data)))
		if err != nil || o.subject == "" {
			return
		}
		again, err := readOp(bufio.NewReaderSize(bytes.NewReader(o.bytes()), 1<<16))
		if err != nil || again.subject != o.subject || again.reply != o.reply || again.sid != o.sid ||
			!bytes.Equal(again.header, o.header) || !bytes.Equal(again.body, o.body) {
			t.Errorf("%q was read as %+v, and then as %+v (%v)", data, o, again, err)
		}
	})
}

func TestWildcardsStandForWholeTokens(t *testing.T) {
	for _, c := range []struct {
		pattern, subject string
		want             bool
	}{
		{"a.b", "a.b", true},
		{"a.*", "a.b", true},
		{"a.>", "a.b.c", true},
		{"a.*", "a.b.c", false},
		{"a.>", "a", false},
		{"a", "a.b", false},
		{"a*", "ab", false},
	} {
		if got := matches(c.pattern, c.subject); got != c.want {
			t.Errorf("matches(%q, %q) = %v", c.pattern, c.subject, got)
		}
	}
}

func TestBothFormsOfAnAckSubjectAreRead(t *testing.T) {
	for _, subject := range []string{"$JS.ACK.S.C.2.7.9.1700.0", "$JS.ACK._.HASH.S.C.2.7.9.1700.0.token"} {
		if got, ok := parseReceipt(subject); !ok || got != (receipt{"S.C", 2, 7}) {
			t.Errorf("%s was read as %+v, %v", subject, got, ok)
		}
	}
}
