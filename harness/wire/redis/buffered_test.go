package rediswire

import (
	"bufio"
	"bytes"
	"slices"
	"testing"
)

// Reading the commands of a pipeline at once gives what reading them one by one does.
func FuzzSplitCommands(f *testing.F) {
	const get = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"
	for _, seed := range []string{
		get + get, get + get[:len(get)-1], get + "PING\r\n" + get, "*0\r\n" + get, "*-1\r\n", "*1\r\n$0\r\n\r\n", "*1\r\n$-1\r\n", "*1\n$1\nk\n\n",
		"*1\r\n$7\r\nMONITOR\r\n" + get, "*1\r\n$4\r\n*\r\n$\r\n", "*000001\r\n$1\r\nk\r\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) == 0 {
			return
		}
		list, size := splitCommands(data)
		r := bufio.NewReader(bytes.NewReader(data))
		for i, got := range list {
			args, raw, err := readCommand(r)
			if err != nil || !slices.Equal(args, got.args) || !bytes.Equal(raw, got.raw) || startsStream(args) && i < len(list)-1 {
				t.Fatalf("command %d is %q in %q; alone it is %q in %q, %v", i+1, got.args, got.raw, args, raw, err)
			}
			size -= len(raw)
		}
		if size != 0 {
			t.Errorf("%d bytes belong to no command", size)
		}
	})
}
