package sqs

import (
	"crypto/md5"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
)

type message struct {
	id, body             string
	group, deduplication string
	attributes           map[string]attribute
	sequence             int
	sentAt, firstAt      time.Time // and first received

	delivery  *broker.Delivery // nil for a message of the service
	visibleAt time.Time        // of a message of the service
	receives  int
	receipt   string // of the last receive
	holder    *path  // has received it; nil while it waits
	heldAt    time.Time
	overlaps  bool  // the holder has polled the queue since
	only      *path // gets it next, and no other process does; see Repeat
}

type attribute struct {
	DataType    string
	StringValue string `json:",omitempty"`
	BinaryValue []byte `json:",omitempty"`
}

// published is the message as an effect. Its id is left out, because SQS makes a new one for each copy.
func (m *message) published(q *queue) store.Message {
	headers := map[string]string{}
	for name, a := range m.attributes {
		headers[name] = a.StringValue + base64.StdEncoding.EncodeToString(a.BinaryValue)
	}
	return store.Message{Queue: q.name, Key: m.group, Headers: headers, Body: []byte(m.body)}
}

// received is the message in the answer to ReceiveMessage.
func (m *message) received(q *queue, c *call) object {
	system := map[string]string{
		"SenderId": account, "ApproximateReceiveCount": strconv.Itoa(m.receives),
		"SentTimestamp":                    strconv.FormatInt(m.sentAt.UnixMilli(), 10),
		"ApproximateFirstReceiveTimestamp": strconv.FormatInt(m.firstAt.UnixMilli(), 10),
	}
	if m.group != "" {
		system["MessageGroupId"] = m.group
	}
	if q.isFIFO() {
		system["MessageDeduplicationId"], system["SequenceNumber"] = m.deduplication, strconv.Itoa(m.sequence)
	}
	out := object{"MessageId": m.id, "ReceiptHandle": m.receipt, "Body": m.body, "MD5OfBody": digest([]byte(m.body))}
	if asked := chosen(system, slices.Concat(c.AttributeNames, c.MessageSystemAttributeNames)); len(asked) > 0 {
		out["Attributes"] = asked
	}
	if asked := chosen(m.attributes, c.MessageAttributeNames); len(asked) > 0 {
		out["MessageAttributes"], out["MD5OfMessageAttributes"] = asked, digestOfAttributes(asked)
	}
	return out
}

// digest is the checksum that SDKs verify.
func digest(data []byte) string { return fmt.Sprintf("%x", md5.Sum(data)) }

// digestOfAttributes follows "Calculating the MD5 message digest for message attributes" of the developer guide.
func digestOfAttributes(attributes map[string]attribute) string {
	var data []byte
	add := func(part string) { data = append(binary.BigEndian.AppendUint32(data, uint32(len(part))), part...) }
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		a := attributes[name]
		add(name)
		add(a.DataType)
		if a.BinaryValue == nil {
			data = append(data, 1)
			add(a.StringValue)
		} else {
			data = append(data, 2)
			add(string(a.BinaryValue))
		}
	}
	return digest(data)
}
