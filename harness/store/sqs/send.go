package sqs

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/store"
)

// deduplicationInterval is how long a FIFO queue drops messages with the id of an earlier one.
const deduplicationInterval = 5 * time.Minute

func (p *path) send(ctx context.Context, q *queue, entries []entry) (outcomes []outcome, err error) {
	err = p.pass(ctx, steps.Publish(q.name), func() {
		for _, e := range entries {
			outcomes = append(outcomes, p.accept(q, e))
		}
	})
	return outcomes, err
}

// accept adds one message to a queue. The caller holds mu.
func (p *path) accept(q *queue, e entry) outcome {
	m := &message{
		id: uuid.NewString(), body: e.MessageBody, attributes: e.MessageAttributes, sentAt: time.Now(),
		group: e.MessageGroupID, deduplication: e.MessageDeduplicationID,
	}
	m.visibleAt = m.sentAt.Add(q.seconds(e.DelaySeconds, "DelaySeconds"))
	switch {
	case m.body == "":
		return outcome{refused: refusal{"MissingParameter", "The request must contain the parameter MessageBody."}}
	case !q.isFIFO():
	case m.group == "":
		return outcome{refused: refusal{"MissingParameter", "The request must contain the parameter MessageGroupId."}}
	case m.deduplication != "":
	case q.attributes["ContentBasedDeduplication"] == "false":
		return outcome{refused: refusal{"InvalidParameterValue", "The queue needs a MessageDeduplicationId."}}
	default: // a service that sends no id relies on a queue that was set up so
		m.deduplication = fmt.Sprintf("%x", sha256.Sum256([]byte(m.body)))
	}
	result := object{"MD5OfMessageBody": digest([]byte(m.body))}
	if len(m.attributes) > 0 {
		result["MD5OfMessageAttributes"] = digestOfAttributes(m.attributes)
	}
	scope := m.deduplication
	if q.attributes["DeduplicationScope"] == "messageGroup" {
		scope += " " + m.group
	}
	if earlier := q.sent[scope]; earlier != nil && time.Since(earlier.sentAt) < deduplicationInterval {
		m = earlier
	} else {
		published := p.Retries().Recognise(m.published(q), nil)
		if published.Fate == store.Returned {
			published.Native, published.Delay = m, time.Until(m.visibleAt)
		} else {
			q.add(m)
		}
		p.Add(published)
	}
	if result["MessageId"] = m.id; q.isFIFO() {
		q.sent[scope], result["SequenceNumber"] = m, strconv.Itoa(m.sequence)
	}
	return outcome{result: result}
}
