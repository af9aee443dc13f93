package http1

import (
	"bufio"
	"io"
	"math/rand/v2"
	"net/http"
	"reflect"
	"strings"
	"testing"
)

func TestAPlainAnswerIsReadAsNetHTTPReadsIt(t *testing.T) {
	const usual = "HTTP/1.1 201 Created\r\nContent-Length: 2\r\nlocation:  /a \r\nConnection: keep-alive\r\nA:\r\nB: 1\r\n\r\nab"
	const others = " \t\r\n:,+0124AB\x00\xff"
	random, plain := rand.New(rand.NewPCG(1, 2)), 0
	for i := range 20_000 {
		text := []byte(usual)
		for range i % 3 {
			text[random.IntN(len(text))] = others[random.IntN(len(others))]
		}
		r := NewReader(io.MultiReader(strings.NewReader(usual), strings.NewReader(string(text))))
		if _, err := r.Next(http.MethodPost); err != nil { // its head must not be taken for that of the next answer
			t.Fatal(err)
		}
		r.limit.left = len(text)
		_, _ = r.buf.Peek(1)
		got, ok := r.plain(http.MethodPost)
		if !ok {
			continue
		}
		plain++
		want, err := http.ReadResponse(bufio.NewReader(strings.NewReader(string(text))), nil)
		if err != nil {
			t.Fatalf("%q is plain, but %v", text, err)
		}
		body, _ := io.ReadAll(want.Body)
		same := got.Head.Status == want.Status && got.Head.StatusCode == want.StatusCode && string(got.Body) == string(body)
		if !same || want.Close || !reflect.DeepEqual(got.Head.Header, want.Header) {
			t.Fatalf("%q is read as %+v, want %+v", text, got.Head, want)
		}
	}
	if plain == 0 {
		t.Error("no answer was plain")
	}
}
