package rabbitmq

import (
	"bufio"
	"bytes"
	"testing"
)

func FuzzCommandsKeepTheirBytes(f *testing.F) {
	header := []byte("\x00\x3c\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x20\x80\x00\x00\x00\x04\x01at\x01\x02id")
	content := appendFrame(appendFrame(nil, headerFrame, 1, header), bodyFrame, 1, []byte("{}"))
	f.Add((&command{channel: 1, method: basicPublish, args: []byte("\x00\x00\x00\x01q\x00"), content: content}).bytes())
	f.Fuzz(func(t *testing.T, data []byte) {
		read := func(data []byte) (*command, error) {
			return newCommandReader(bufio.NewReader(bytes.NewReader(data))).next()
		}
		c, err := read(data)
		if err != nil {
			return
		}
		again, err := read(c.bytes())
		if err != nil || !bytes.Equal(again.bytes(), c.bytes()) || again.message().ID != c.message().ID {
			t.Fatalf("%q was read back as %+v, %v", c.bytes(), again, err)
		}
	})
}
