package record

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

// The handler goes on only when the client has its first line.
func TestAStreamReachesItsClientAndItsWorkIsKept(t *testing.T) {
	s, seen := newSite(t, 7), make(chan struct{})
	s.HandleFunc("POST /chat", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, "first")
		_ = http.NewResponseController(w).Flush()
		<-seen
		s.write("replies")
		fmt.Fprint(w, strings.Repeat("x", 2*largestBody))
	})
	at := sitAt(t, s)
	got, err := at.Post("http://localhost:3000/chat", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer got.Body.Close()
	first := skipLine(got.Body)
	close(seen)
	rest, err := io.ReadAll(got.Body)
	if kept := at.recorder.result().Kept; first != nil || err != nil || len(rest) != 2*largestBody || len(kept) != 1 {
		t.Errorf("%v, %v, %d bytes, kept %q", first, err, len(rest), namesOf(kept))
	}
}
