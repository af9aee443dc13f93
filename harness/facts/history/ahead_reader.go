package history

import "io"

const (
	aheadBlock = 256 << 10 // bytes decompressed at a time
	aheadDepth = 3         // blocks that may wait for the reader
)

// backgroundReader decompresses in its own goroutine while earlier data is decoded. Each takes about half of the time of reading a file.
type backgroundReader struct {
	blocks chan readChunk
	free   chan []byte
	stop   chan struct{}
	left   []byte // of the current block
	block  []byte
	err    error
}

type readChunk struct {
	b   []byte
	err error
}

func newBackgroundReader(r io.Reader) *backgroundReader {
	a := &backgroundReader{blocks: make(chan readChunk, aheadDepth), free: make(chan []byte, aheadDepth+1), stop: make(chan struct{})}
	for range cap(a.free) {
		a.free <- make([]byte, aheadBlock)
	}
	go a.run(r)
	return a
}

func (a *backgroundReader) run(r io.Reader) {
	defer close(a.blocks)
	for {
		var b []byte
		select {
		case b = <-a.free:
		case <-a.stop:
			return
		}
		// Fill the block. io.ReadFull would return io.ErrUnexpectedEOF at the end of an intact file.
		n, err := 0, error(nil)
		for n < len(b) && err == nil {
			var got int
			got, err = r.Read(b[n:])
			n += got
		}
		select {
		case a.blocks <- readChunk{b[:n], err}:
		case <-a.stop:
			return
		}
		if err != nil {
			return
		}
	}
}

// Read implements io.Reader.
func (a *backgroundReader) Read(p []byte) (int, error) {
	for len(a.left) == 0 {
		if a.err != nil {
			return 0, a.err
		}
		if a.block != nil {
			a.free <- a.block[:cap(a.block)]
		}
		piece := <-a.blocks
		a.block, a.left, a.err = piece.b, piece.b, piece.err
	}
	n := copy(p, a.left)
	a.left = a.left[n:]
	return n, nil
}

// close ends the goroutine and waits for it.
func (a *backgroundReader) close() {
	close(a.stop)
	for range a.blocks {
	}
}
