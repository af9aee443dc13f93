package rabbitmq

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
)

// protocolHeader is what a client of AMQP 0-9-1 sends first.
const protocolHeader = "AMQP\x00\x00\x09\x01"

// The types of frames, and the byte that ends each.
const (
	methodFrame    = 1
	headerFrame    = 2
	bodyFrame      = 3
	heartbeatFrame = 8
	frameEnd       = 0xCE
)

// method is a class in the upper half, and a method of it in the lower.
type method uint32

// The methods that the proxy looks at.
const (
	connectionStart   method = 10<<16 | 10
	connectionStartOK method = 10<<16 | 11
	connectionTuneOK  method = 10<<16 | 31
	connectionOpen    method = 10<<16 | 40
	connectionClose   method = 10<<16 | 50
	channelOpen       method = 20<<16 | 10
	channelFlow       method = 20<<16 | 20
	channelFlowOK     method = 20<<16 | 21
	channelClose      method = 20<<16 | 40
	exchangeDeclare   method = 40<<16 | 10
	exchangeDelete    method = 40<<16 | 20
	exchangeBind      method = 40<<16 | 30
	queueDeclare      method = 50<<16 | 10
	queueDeclareOK    method = 50<<16 | 11
	queueBind         method = 50<<16 | 20
	queueDelete       method = 50<<16 | 40
	queueUnbind       method = 50<<16 | 50
	basicQos          method = 60<<16 | 10
	basicConsume      method = 60<<16 | 20
	basicConsumeOK    method = 60<<16 | 21
	basicCancel       method = 60<<16 | 30
	basicCancelOK     method = 60<<16 | 31
	basicPublish      method = 60<<16 | 40
	basicReturn       method = 60<<16 | 50
	basicDeliver      method = 60<<16 | 60
	basicGet          method = 60<<16 | 70
	basicGetOK        method = 60<<16 | 71
	basicGetEmpty     method = 60<<16 | 72
	basicAck          method = 60<<16 | 80
	basicReject       method = 60<<16 | 90
	basicRecover      method = 60<<16 | 110
	basicNack         method = 60<<16 | 120
	txSelect          method = 90<<16 | 10
	txCommit          method = 90<<16 | 20
	txCommitOK        method = 90<<16 | 21
	txRollback        method = 90<<16 | 30
	txRollbackOK      method = 90<<16 | 31
)

func (m method) hasContent() bool {
	return m == basicPublish || m == basicReturn || m == basicDeliver || m == basicGetOK
}

// command is a method with its content.
type command struct {
	channel uint16
	method  method
	args    []byte

	content    []byte // the frames of the header and the body, as they came
	properties []byte
	body       []byte
	size       uint64 // of the whole body
}

// bytes returns the frames of the command.
func (c *command) bytes() []byte {
	payload := append(binary.BigEndian.AppendUint32(nil, uint32(c.method)), c.args...)
	return append(appendFrame(nil, methodFrame, c.channel, payload), c.content...)
}

func appendFrame(to []byte, kind byte, channel uint16, payload []byte) []byte {
	to = binary.BigEndian.AppendUint16(append(to, kind), channel)
	to = binary.BigEndian.AppendUint32(to, uint32(len(payload)))
	return append(append(to, payload...), frameEnd)
}

// onChannel returns complete frames with the number of another channel.
func onChannel(frames []byte, channel uint16) (moved []byte) {
	for f := (&fields{frames}); len(f.rest) > 0; f.skip(1) {
		kind := byte(f.number(1))
		moved = appendFrame(moved, kind, channel, f.skip(2).long())
	}
	return moved
}

// Limits of what the proxy reads. RabbitMQ's own defaults are no higher.
const (
	largestFrame   = 16 << 20
	largestMessage = 128 << 20
)

var errMalformed = errors.New("malformed AMQP frame")

// commandReader reads one direction of a connection. The frames of several channels may alternate.
type commandReader struct {
	r       *bufio.Reader
	partial map[uint16]*command
}

func newCommandReader(r *bufio.Reader) *commandReader {
	return &commandReader{r: r, partial: map[uint16]*command{}}
}

// next returns the next command that is complete. It skips heartbeats.
func (r *commandReader) next() (*command, error) {
	for {
		kind, channel, payload, err := r.frame()
		if err != nil {
			return nil, err
		}
		c := r.partial[channel]
		switch {
		case kind == heartbeatFrame:
			continue
		case kind == methodFrame && c == nil && len(payload) >= 4:
			c = &command{channel: channel, method: method(binary.BigEndian.Uint32(payload)), args: payload[4:]}
			if !c.method.hasContent() {
				return c, nil
			}
			r.partial[channel] = c
			continue
		case kind == headerFrame && c != nil && c.content == nil && len(payload) >= 14:
			c.size, c.properties = binary.BigEndian.Uint64(payload[4:]), payload[12:]
		case kind == bodyFrame && c != nil && c.content != nil:
			c.body = append(c.body, payload...)
		default:
			return nil, errMalformed
		}
		if c.content = appendFrame(c.content, kind, channel, payload); c.size > largestMessage {
			return nil, errMalformed
		}
		if uint64(len(c.body)) >= c.size {
			delete(r.partial, channel)
			return c, nil
		}
	}
}

func (r *commandReader) frame() (kind byte, channel uint16, payload []byte, err error) {
	var head [7]byte
	if _, err := io.ReadFull(r.r, head[:]); err != nil {
		return 0, 0, nil, err
	}
	size := binary.BigEndian.Uint32(head[3:])
	if size > largestFrame {
		return 0, 0, nil, errMalformed
	}
	payload = make([]byte, size+1)
	if _, err := io.ReadFull(r.r, payload); err != nil {
		return 0, 0, nil, err
	}
	if payload[size] != frameEnd {
		return 0, 0, nil, errMalformed
	}
	return head[0], binary.BigEndian.Uint16(head[1:]), payload[:size], nil
}
