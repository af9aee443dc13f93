package record

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// Any answer without a length may be a stream. This file reads its beginning while the client gets it.

const (
	heldBack   = 300 * time.Millisecond // an answer that ends by then reaches its client only after it was recorded
	feedWithin = 2 * time.Second        // a read of data that takes longer after its header is a feed
)

// arriving is an answer whose body may not have ended. It is the body for the client, too.
type arriving struct {
	io.ReadCloser
	head  answer
	sized bool
	ended chan struct{} // is closed when body has all that is recorded
	grown chan struct{} // wakes Read

	mu     sync.Mutex
	body   []byte
	passed int   // bytes that Read has returned
	err    error // that has ended the body; nil if there is more than is recorded
}

// readAnswer leaves the whole body to be read. Closing that ends the reading.
func readAnswer(got *http.Response) *arriving {
	a := &arriving{
		ReadCloser: got.Body, head: answer{status: got.StatusCode, header: got.Header.Clone()}, sized: got.ContentLength >= 0,
		ended: make(chan struct{}), grown: make(chan struct{}, 1),
	}
	if got.StatusCode == http.StatusSwitchingProtocols {
		close(a.ended)
		return a
	}
	got.Body = a
	go a.fill()
	return a
}

func (a *arriving) fill() {
	defer close(a.ended)
	chunk := make([]byte, 32<<10)
	for a.err == nil && len(a.body) <= largestBody { // only this loop writes them
		n, err := a.ReadCloser.Read(chunk)
		a.mu.Lock()
		a.body, a.err = append(a.body, chunk[:n]...), err
		a.mu.Unlock()
		select {
		case a.grown <- struct{}{}:
		default:
		}
	}
}

func (a *arriving) Read(p []byte) (int, error) {
	for {
		a.mu.Lock()
		n := copy(p, a.body[a.passed:])
		a.passed += n
		err, isFull := a.err, len(a.body) > largestBody
		a.mu.Unlock()
		switch {
		case n > 0 || len(p) == 0:
			return n, nil
		case err != nil:
			return 0, err
		case isFull:
			return a.ReadCloser.Read(p)
		}
		<-a.grown
	}
}

func (a *arriving) endsWithin(limit time.Duration) bool {
	select {
	case <-a.ended:
		return true
	case <-time.After(limit):
		return false
	}
}

// streams waits a moment for the end of an answer without a length.
func (a *arriving) streams() bool { return !a.sized && (a.head.isStream() || !a.endsWithin(heldBack)) }

// whole waits for the end of the answer, or returns what has come. A write may do its work until its stream ends.
func (a *arriving) whole(to Request) answer {
	switch {
	case a.sized || to.writes():
		a.endsWithin(answerWithin)
	case strings.Contains(a.head.header.Get("Content-Type"), "html"):
		a.endsWithin(pageWithin)
	case !a.head.isStream():
		a.endsWithin(feedWithin)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return answer{a.head.status, a.head.header, unpack(a.head.header, slices.Clip(a.body))}
}
