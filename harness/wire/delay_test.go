package wire

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// The clock of synctest moves only while everything waits, so the time is exact on any machine.
func TestDelayIsAddedOnceForManyChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay, chunks = time.Second, 1_000_000 / ChunkSize
		conn := &Conn{Proxy: &Proxy{}, ctx: t.Context()}
		conn.Proxy.link.Store(&linkState{changed: make(chan struct{})})
		conn.Proxy.apply(Link{Down: Lane{Delay: delay}})
		client, proxy := net.Pipe()
		w, start := conn.newWriter(down, proxy, nil), time.Now()
		go func() {
			for range chunks {
				_, _ = w.Write(make([]byte, ChunkSize))
			}
		}()
		if _, err := io.CopyN(io.Discard, client, chunks*ChunkSize); err != nil || time.Since(start) != delay {
			t.Errorf("took %v with a delay of %v: %v", time.Since(start), delay, err)
		}
	})
}
