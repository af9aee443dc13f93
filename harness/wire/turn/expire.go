package turnwire

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"
)

// Expire ends the time to live of a key in memcached, and says what became of it. A key that lives longer than lives has been written by somebody else.
func Expire(ctx context.Context, addr, key string, lives time.Duration) string {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	if deadline, ok := ctx.Deadline(); ok {
		_ = conn.SetDeadline(deadline) // a connection that was just made
	}
	r := bufio.NewReader(conn)
	ask := func(command string) string {
		fmt.Fprint(conn, command, "\r\n") // without an answer, the key counts as gone
		line, _ := r.ReadString('\n')
		return strings.TrimSpace(line)
	}
	left, found := strings.CutPrefix(ask("mg "+key+" t"), "HD t")
	if seconds, err := strconv.Atoi(left); !found || err != nil || seconds < 0 || time.Duration(seconds)*time.Second > lives {
		return "the key is not there any more"
	}
	ask("delete " + key)
	return "the key is gone"
}
