package kafka

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// largestFrame is the default of Kafka's socket.request.max.bytes.
const largestFrame = 100 << 20

// readFrame reads a request or a response, without the length before it.
func readFrame(r io.Reader) ([]byte, error) {
	var length [4]byte
	if _, err := io.ReadFull(r, length[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(length[:])
	if n > largestFrame {
		return nil, fmt.Errorf("a frame of %d bytes is no Kafka", n)
	}
	frame := make([]byte, n)
	_, err := io.ReadFull(r, frame)
	return frame, err
}

func withLength(frame []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...)
}

// header is what a request says before its body.
type header struct {
	correlation int32
	client      string
}

// parseRequest reads a frame of a client. The body of ApiVersions stays unread: a client may try any version of it.
func parseRequest(frame []byte) (header, kmsg.Request, error) {
	r := kbin.Reader{Src: frame}
	key, version := r.Int16(), r.Int16()
	h := header{correlation: r.Int32()}
	if client := r.NullableString(); client != nil {
		h.client = *client
	}
	req := kmsg.RequestForKey(key)
	if req == nil || !r.Ok() || version < 0 {
		return h, nil, fmt.Errorf("request %d of version %d is no Kafka", key, version)
	}
	if req.SetVersion(version); key == kmsg.ApiVersions.Int16() {
		return h, req, nil
	}
	if req.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	return h, req, req.ReadFrom(r.Src)
}

// response is the frame that answers the request, with its length.
func (h header) response(resp kmsg.Response) []byte {
	frame := kbin.AppendInt32(nil, h.correlation)
	if resp.IsFlexible() {
		frame = append(frame, 0) // no tagged fields
	}
	return withLength(resp.AppendTo(frame))
}

// exchange sends a request, and reads its response.
func exchange(w io.Writer, r io.Reader, h header, req kmsg.Request) (kmsg.Response, error) {
	format := kmsg.NewRequestFormatter(kmsg.FormatterClientID(h.client))
	if _, err := w.Write(format.AppendRequest(nil, req, h.correlation)); err != nil {
		return nil, err
	}
	frame, err := readFrame(r)
	if err != nil {
		return nil, err
	}
	body := kbin.Reader{Src: frame}
	body.Int32()
	resp := req.ResponseKind()
	if resp.IsFlexible() {
		kmsg.SkipTags(&body)
	}
	return resp, resp.ReadFrom(body.Src)
}

// ask sends a request of the driver itself. The caller holds mu.
func (s *server) ask(req kmsg.Request, version int16) (kmsg.Response, error) {
	req.SetVersion(version)
	resp, err := exchange(s.own, s.own, header{client: "idemstorm"}, req)
	if err != nil {
		return nil, fmt.Errorf("send %s to Kafka: %w", kmsg.NameForKey(req.Key()), err)
	}
	return resp, nil
}
