package rediswire

import (
	"bufio"
	"bytes"
	"strings"
)

// readCommands waits for a command, and returns it with all others that have arrived whole. The last one may have an error.
func readCommands(r *bufio.Reader) []clientInput {
	if _, err := r.Peek(1); err != nil {
		return []clientInput{{err: err}}
	}
	buffered, _ := r.Peek(r.Buffered())
	if list, size := splitCommands(buffered); size > 0 {
		_, _ = r.Discard(size)
		return list
	}
	args, raw, err := readCommand(r)
	return []clientInput{{args, raw, err}}
}

// splitCommands takes the well-formed arrays at the beginning of data, up to the first that starts a stream. They share their memory, which is
// what makes a pipeline cheap. size is the number of their bytes.
func splitCommands(data []byte) (list []clientInput, size int) {
	if data[0] != '*' {
		return nil, 0
	}
	const mostAhead = 1024 // values may be full of these signs
	text, raw := string(data), bytes.Clone(data)
	list = make([]clientInput, 0, min(strings.Count(text, "*"), mostAhead))
	args := make([]string, 0, min(strings.Count(text, "$"), mostAhead))
	for size < len(text) {
		first := len(args)
		n, at := header(text, size, '*')
		for ; n > 0 && at > 0; n-- {
			var length int
			if length, at = header(text, at, '$'); at == 0 || at+length+2 > len(text) {
				return list, size
			}
			args, at = append(args, text[at:at+length]), at+length+2
		}
		if at == 0 {
			break
		}
		command := args[first:len(args):len(args)]
		list, size = append(list, clientInput{args: command, raw: raw[size:at:at]}), at
		if startsStream(command) {
			break
		}
	}
	return list, size
}

// header reads a sign, a small number and a line's end at a place. next is the place after them; 0 if the text has something else.
func header(text string, at int, sign byte) (n, next int) {
	const mostDigits = 5
	if at >= len(text) || text[at] != sign {
		return 0, 0
	}
	end := at + 1
	for ; end < len(text) && end <= at+mostDigits && text[end] >= '0' && text[end] <= '9'; end++ {
		n = 10*n + int(text[end]-'0')
	}
	if end == at+1 || !strings.HasPrefix(text[end:], "\r\n") {
		return 0, 0
	}
	return n, end + 2
}
