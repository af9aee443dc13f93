package http1

import (
	"io"
	"strings"
	"testing"
)

func TestOnlyThePiecesOfAnUnfinishedAnswerAreAcknowledgedAtOnce(t *testing.T) {
	const head, body = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n", "ok"
	r := NewReader(io.MultiReader(strings.NewReader(head+body), strings.NewReader(head), strings.NewReader(body)))
	acks := 0
	r.limit.acknowledge = func() { acks++ }
	for want := range 2 {
		if a, err := r.Next("GET"); err != nil || string(a.Body) != body || acks != want {
			t.Errorf("answer %d: %q after %d acknowledgements, %v", want+1, a.Body, acks, err)
		}
	}
}
