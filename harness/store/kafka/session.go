package kafka

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// readAhead is how many requests are read while an earlier one waits. It shows that a client has left meanwhile.
const readAhead = 64

// session is one connection. Like a broker, it answers one request after the other.
type session struct {
	*path
	conn     *wire.Conn
	ctx      context.Context // ends when the client is gone
	requests chan []byte
	arrived  chan struct{} // has a value after a request was added to requests

	header   header // of the current request
	rawToken bool   // the next frame is a token of SASL, and no request

	fetches map[string]bool // the topics that it has fetched; guarded by mu
}

var errCut = errors.New("the connection is to be cut")

func (p *path) serve(conn *wire.Conn, client *bufio.Reader) {
	ctx, leave := context.WithCancel(conn.Context())
	defer leave()
	c := &session{
		path: p, conn: conn, ctx: ctx, fetches: map[string]bool{},
		requests: make(chan []byte, readAhead), arrived: make(chan struct{}, 1),
	}
	s := p.server
	s.mu.Lock()
	p.sessions[c] = true
	s.mu.Unlock()
	conn.Proxy.Go(func() {
		defer leave()
		c.read(client)
	})
	for frame := range c.requests {
		if err := c.handle(frame); err != nil {
			conn.End(wire.ByReset)
			break
		}
	}
	leave()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(p.sessions, c)
	p.keepCommits()
	s.Lose(p.process, conn.ID)
	s.wake()
}

func (c *session) gone() bool { return c.ctx.Err() != nil }

func (c *session) read(client *bufio.Reader) {
	defer close(c.requests)
	for {
		frame, err := readFrame(client)
		if err != nil {
			return
		}
		select {
		case c.requests <- frame:
		case <-c.ctx.Done():
			return
		}
		select {
		case c.arrived <- struct{}{}:
		default:
		}
	}
}

func (c *session) handle(frame []byte) error {
	if c.rawToken {
		c.rawToken = false
		return c.write(withLength(nil))
	}
	h, req, err := parseRequest(frame)
	if err != nil {
		return err
	}
	if req.Key() == kmsg.ApiVersions.Int16() {
		return c.relay(frame)
	}
	c.header = h
	resp, err := c.answer(req)
	if err != nil || resp == nil {
		return err
	}
	return c.write(h.response(resp))
}

// answer returns the response to a request; nil if the client expects none.
func (c *session) answer(request kmsg.Request) (kmsg.Response, error) {
	switch req := request.(type) {
	case *kmsg.ProduceRequest:
		return c.produce(req)
	case *kmsg.FetchRequest:
		return c.fetch(req)
	case *kmsg.OffsetCommitRequest:
		return c.commitOffsets(req)
	case *kmsg.OffsetFetchRequest:
		return c.fetchOffsets(req), nil
	case *kmsg.JoinGroupRequest:
		return c.join(req)
	case *kmsg.SyncGroupRequest:
		return c.asMember(req, &req.Group, req.MemberID)
	case *kmsg.HeartbeatRequest:
		return c.asMember(req, &req.Group, req.MemberID)
	case *kmsg.LeaveGroupRequest:
		return c.leave(req)
	case *kmsg.DescribeGroupsRequest:
		return c.describeGroups(req)
	case *kmsg.InitProducerIDRequest:
		return c.initProducer(req)
	case *kmsg.AddPartitionsToTxnRequest:
		c.transaction(&req.TransactionalID)
	case *kmsg.AddOffsetsToTxnRequest:
		c.transaction(&req.TransactionalID)
		req.Group = c.private(req.Group)
	case *kmsg.TxnOffsetCommitRequest:
		return c.commitOffsetsLater(req)
	case *kmsg.EndTxnRequest:
		return c.endTransaction(req)
	case *kmsg.SASLHandshakeRequest:
		return c.handshake(req), nil
	case *kmsg.SASLAuthenticateRequest:
		return req.ResponseKind(), nil
	default:
		c.server.prepareTopics(req)
	}
	resp, err := c.forward(request)
	c.advertise(resp)
	return resp, err
}

// handshake accepts the mechanisms in which the server need not prove that it knows the password.
func (c *session) handshake(req *kmsg.SASLHandshakeRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.SASLHandshakeResponse)
	resp.SupportedMechanisms = []string{"PLAIN", "OAUTHBEARER"}
	if req.Mechanism == "PLAIN" || req.Mechanism == "OAUTHBEARER" {
		c.rawToken = req.Version == 0
	} else {
		resp.ErrorCode = kerr.UnsupportedSaslMechanism.Code
		c.refused.Store(&req.Mechanism)
	}
	return resp
}

// Unsupported implements store.Limited.
func (p *path) Unsupported() (why string, sure bool) {
	mechanism := p.refused.Load()
	if mechanism == nil {
		return p.certificate.Refusal("Kafka"), false
	}
	return fmt.Sprintf("the service logs in to Kafka with %.40q, which the simulation lacks; "+
		"let it use PLAIN or no SASL for the test, such as with a variable in start.env", *mechanism), true
}

// prepareTopics lets a request find the topics that it expects.
func (s *server) prepareTopics(request kmsg.Request) {
	switch req := request.(type) {
	case *kmsg.MetadataRequest:
		for _, t := range req.Topics {
			if t.Topic != nil {
				_ = s.create(*t.Topic) // the cluster tells the client of a topic that it cannot have
			}
		}
	case *kmsg.CreateTopicsRequest:
		for i := range req.Topics {
			req.Topics[i].ReplicationFactor = min(req.Topics[i].ReplicationFactor, 1) // there is one broker
		}
	case *kmsg.DeleteTopicsRequest:
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, name := range req.TopicNames {
			delete(s.topics, name)
		}
	}
}

// advertise leads the client back to the address that it has dialled.
func (c *session) advertise(response kmsg.Response) {
	addr := c.conn.Client.LocalAddr().String()
	if c.conn.Guest != nil {
		addr = c.conn.Guest.Addr
	}
	host, digits, _ := net.SplitHostPort(addr) // no client of Kafka dials anything but host:port
	number, _ := strconv.ParseUint(digits, 10, 16)
	port := int32(number)
	switch resp := response.(type) {
	case *kmsg.MetadataResponse:
		for i := range resp.Brokers {
			resp.Brokers[i].Host, resp.Brokers[i].Port = host, port
		}
	case *kmsg.DescribeClusterResponse:
		for i := range resp.Brokers {
			resp.Brokers[i].Host, resp.Brokers[i].Port = host, port
		}
	case *kmsg.FindCoordinatorResponse:
		resp.Host, resp.Port = host, port
	}
}

func (c *session) forward(req kmsg.Request) (kmsg.Response, error) {
	return exchange(c.conn.Up, c.conn.Server, c.header, req)
}

// relay passes a request and its response on as they are.
func (c *session) relay(frame []byte) error {
	if _, err := c.conn.Up.Write(withLength(frame)); err != nil {
		return err
	}
	answer, err := readFrame(c.conn.Server)
	if err != nil {
		return err
	}
	return c.write(withLength(answer))
}

func (c *session) write(frame []byte) error {
	_, err := c.conn.Down.Write(frame)
	return err
}

func (c *session) steps(inTransaction bool) broker.Steps {
	return broker.Steps{Store: name, Conn: c.conn.ID, InTransaction: inTransaction}
}

// pass takes a request through the gate, as a step, to the cluster. then sees the response while the step lasts, and
// holds mu.
func (c *session) pass(st *step.Step, req kmsg.Request, then func(kmsg.Response) error) (resp kmsg.Response, _ error) {
	do := func() (err error) {
		if resp, err = c.forward(req); err != nil {
			return err
		}
		c.server.mu.Lock()
		defer c.server.mu.Unlock()
		return then(resp)
	}
	if st == nil {
		err := do()
		return resp, err
	}
	c.conn.Proxy.Count.Statements.Add(1)
	if !c.Pass(c.ctx, st, do) {
		return nil, errCut
	}
	return resp, nil
}
