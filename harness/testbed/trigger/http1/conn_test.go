package http1

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
)

// dialled is a connection to a server with this handler.
func dialled(t *testing.T, handler http.HandlerFunc) *Conn {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	c, err := Server{Address: server.Listener.Addr().String()}.Dial(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func post(size int) []byte {
	return fmt.Appendf(nil, "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n%s", size, strings.Repeat("x", size))
}

func TestEachRequestGetsItsOwnAnswerAtAnySize(t *testing.T) {
	c := dialled(t, func(w http.ResponseWriter, r *http.Request) {
		n, _ := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, n)
	})
	sizes := []int{0, 16 << 20} // more than a socket takes at once
	for size := range 300 {
		sizes = append(sizes, size)
	}
	for _, size := range sizes {
		request := post(size)
		if n, err := c.Send(request); n != len(request) || err != nil {
			t.Fatalf("%d of %d bytes were sent: %v", n, len(request), err)
		}
		if got, err := c.Receive(http.MethodPost); err != nil || string(got.Body) != strconv.Itoa(size) {
			t.Fatalf("the answer to %d bytes is %q: %v", size, got.Body, err)
		}
	}
}

func TestAnInterruptEndsTheWaitForAnAnswerAndSendsNothingMore(t *testing.T) {
	arrived := make(chan struct{})
	c := dialled(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 {
			close(arrived)
			<-r.Context().Done()
		}
	})
	_, err := c.Send(post(1))
	if _, unanswered := c.Receive(http.MethodPost); errors.Join(err, unanswered) != nil {
		t.Fatal(err, unanswered)
	}
	go func() {
		<-arrived
		c.Interrupt()
	}()
	if n, err := c.Send(post(0)); n != len(post(0)) || err != nil {
		t.Errorf("%d bytes were sent: %v", n, err)
	}
	if _, err := c.Receive(http.MethodPost); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the answer: %v", err)
	}
	if n, err := c.Send(post(0)); n != 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("%d bytes were sent afterwards: %v", n, err)
	}
}
