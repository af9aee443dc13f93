package nats

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// The subscriptions of the driver. Clients number theirs.
const (
	answersSID = "idemstorm"
	pullsSID   = "pulls"
)

// requests sends requests of the driver on a connection, and finds their answers.
type requests struct {
	inbox string

	writing sync.Mutex
	to      io.Writer

	mu      sync.Mutex // guards what follows
	sent    int
	waiting map[string]chan message
}

func newRequests(to io.Writer) *requests {
	return &requests{inbox: "_INBOX." + uuid.NewString(), to: to, waiting: map[string]chan message{}}
}

func (r *requests) subscription() []byte {
	return op{verb: "SUB", rest: r.inbox + ".* " + answersSID}.bytes()
}

func (r *requests) write(data []byte) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	_, err := r.to.Write(data)
	return err
}

// request publishes a message, and returns its first answer.
func (r *requests) request(ctx context.Context, m message) (message, error) {
	answer := make(chan message, 1)
	r.mu.Lock()
	r.sent++
	m.reply = r.inbox + "." + strconv.Itoa(r.sent)
	r.waiting[m.reply] = answer
	r.mu.Unlock()
	defer r.forget(m.reply)
	if err := r.write(publication(m)); err != nil {
		return message{}, err
	}
	select {
	case m = <-answer:
		return m, nil
	case <-ctx.Done():
		return message{}, context.Cause(ctx)
	}
}

func (r *requests) forget(reply string) chan message {
	r.mu.Lock()
	defer r.mu.Unlock()
	answer := r.waiting[reply]
	delete(r.waiting, reply)
	return answer
}

// answered takes a message of the subscription answersSID.
func (r *requests) answered(m message) {
	if answer := r.forget(m.subject); answer != nil {
		answer <- m
	}
}

// client is the driver's own connection.
type client struct {
	*requests
	conn net.Conn
}

func dial(ctx context.Context, addr string) (*client, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("connect to NATS: %w", err)
	}
	c := &client{newRequests(conn), conn}
	hello := fmt.Appendf(nil, "CONNECT %s\r\n%sSUB %s %s\r\n",
		`{"verbose":false,"headers":true,"no_responders":true}`, c.subscription(), c.pullInbox("*.*"), pullsSID)
	if err := c.write(hello); err != nil {
		c.close()
		return nil, fmt.Errorf("connect to NATS: %w", err)
	}
	return c, nil
}

// pullInbox takes the messages of a consumer (stream.name).
func (c *client) pullInbox(consumer string) string { return c.inbox + ".pull." + consumer }

func (c *client) close() { _ = c.conn.Close() } // fails only if it was closed before

// listen reads until the connection ends.
func (c *client) listen(pulled func(message)) {
	r := bufio.NewReaderSize(c.conn, wire.ChunkSize)
	for {
		o, err := readOp(r)
		switch {
		case err != nil:
			return
		case o.verb == "PING":
			_ = c.write(op{verb: "PONG"}.bytes()) // the next read notices a connection that is gone
		case o.sid == answersSID:
			c.answered(o.message)
		case o.sid == pullsSID:
			pulled(o.message)
		}
	}
}

// apiError is how JetStream refuses a request.
type apiError struct {
	Code        int    `json:"code"`
	Description string `json:"description"`
}

func (e *apiError) Error() string { return e.Description }

func isNotFound(err error) bool {
	var refusal *apiError
	return errors.As(err, &refusal) && refusal.Code == http.StatusNotFound
}

// decode reads an answer of JetStream. into may be nil.
func decode(answer message, into any) error {
	var envelope struct {
		Error *apiError `json:"error"`
	}
	switch err := json.Unmarshal(answer.body, &envelope); {
	case err != nil:
		return errors.New("JetStream did not answer")
	case envelope.Error != nil:
		return envelope.Error
	case into == nil:
		return nil
	}
	return json.Unmarshal(answer.body, into)
}

// answerWithin bounds the wait for a server that has died.
const answerWithin = 30 * time.Second

// ask sends a message to JetStream, and decodes the answer.
func (c *client) ask(ctx context.Context, m message, into any) error {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	answer, err := c.request(ctx, m)
	if err == nil {
		err = decode(answer, into)
	}
	if err != nil {
		return fmt.Errorf("send %s to NATS: %w", m.subject, err)
	}
	return nil
}

// call uses the API of JetStream: https://docs.nats.io/reference/reference-protocols/nats_api_reference
func (c *client) call(ctx context.Context, method string, body []byte, into any) error {
	return c.ask(ctx, message{subject: apiPrefix + method, body: body}, into)
}
