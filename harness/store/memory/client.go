package memory

import (
	"encoding/json"
	"net"
)

// Client sends transactions to the store at a host:port. Each has a connection to itself, as in a pool.
type Client struct {
	addr string
	idle chan net.Conn
}

// NewClient returns a client that connects when it is used.
func NewClient(addr string) *Client { return &Client{addr, make(chan net.Conn, 64)} }

// Do commits the commands as one Transaction. After an error, they may or may not have taken effect.
func (c *Client) Do(commands ...Command) (reply Reply, err error) {
	var conn net.Conn
	select {
	case conn = <-c.idle:
	default:
		if conn, err = net.Dial("tcp", c.addr); err != nil {
			return reply, err
		}
	}
	if err = json.NewEncoder(conn).Encode(commands); err == nil {
		err = json.NewDecoder(conn).Decode(&reply)
	}
	if err != nil {
		_ = conn.Close()
		c.closeIdle() // what has ended this connection has probably ended them too
		return reply, err
	}
	select {
	case c.idle <- conn:
	default:
		_ = conn.Close()
	}
	return reply, nil
}

func (c *Client) closeIdle() {
	for range cap(c.idle) {
		select {
		case conn := <-c.idle:
			_ = conn.Close()
		default:
			return
		}
	}
}
