package sqs

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

const account = "000000000000"

type queue struct {
	name       string
	attributes map[string]string
	messages   []*message          // oldest first
	sent       map[string]*message // of a FIFO queue, by deduplication id
	added      int
	consumed   bool
}

func (q *queue) isFIFO() bool { return strings.HasSuffix(q.name, ".fifo") }

func (q *queue) add(m *message) {
	if q.added++; m.sequence == 0 {
		m.sequence = q.added
	}
	q.messages = append(q.messages, m)
}

func (q *queue) remove(m *message) {
	q.messages = slices.DeleteFunc(q.messages, func(other *message) bool { return other == m })
}

// seconds is a time that a call gives, or else the attribute of the queue.
func (q *queue) seconds(given *number, attribute string) time.Duration {
	n, _ := strconv.Atoi(q.allAttributes()[attribute]) // another text counts as 0
	if given != nil {
		n = int(*given)
	}
	return time.Duration(n) * time.Second
}

func (q *queue) allAttributes() map[string]string {
	hidden := 0
	for _, m := range q.messages {
		if m.holder != nil {
			hidden++
		}
	}
	all := map[string]string{
		"QueueArn": "arn:aws:sqs:us-east-1:" + account + ":" + q.name, "VisibilityTimeout": "30", "DelaySeconds": "0",
		"ReceiveMessageWaitTimeSeconds": "0", "MessageRetentionPeriod": "345600", "MaximumMessageSize": "262144",
		"ApproximateNumberOfMessages":           strconv.Itoa(len(q.messages) - hidden),
		"ApproximateNumberOfMessagesNotVisible": strconv.Itoa(hidden), "ApproximateNumberOfMessagesDelayed": "0",
	}
	if q.isFIFO() {
		all["FifoQueue"] = "true"
	}
	maps.Copy(all, q.attributes)
	return all
}

// redrive moves a message to the dead-letter queue if it was received too often. The caller holds mu.
func (s *server) redrive(q *queue, m *message) (moved bool) {
	var policy struct {
		DeadLetterTargetArn string
		MaxReceiveCount     number
	}
	if json.Unmarshal([]byte(q.attributes["RedrivePolicy"]), &policy) != nil || m.receives < max(1, int(policy.MaxReceiveCount)) {
		return false
	}
	dead := s.queue(policy.DeadLetterTargetArn[strings.LastIndex(policy.DeadLetterTargetArn, ":")+1:])
	q.remove(m)
	s.AddDeadLetter(dead.name, m.published(dead))
	if m.delivery != nil {
		m.delivery.Settle(store.DeadLettered, dead.name)
	}
	m.delivery, m.holder, m.receives = nil, nil, 0
	dead.add(m)
	return true
}

// findQueues answers the calls that return the URLs of queues.
func (p *path) findQueues(c *call) (any, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	base := c.origin + "/" + account + "/"
	if c.action == "ListQueues" {
		var urls []string
		for _, name := range slices.Sorted(maps.Keys(p.queues)) {
			if strings.HasPrefix(name, c.QueueNamePrefix) {
				urls = append(urls, base+name)
			}
		}
		return object{"QueueUrls": urls}, nil
	}
	if c.QueueName == "" {
		return nil, refusal{"MissingParameter", "The request must contain the parameter QueueName."}
	}
	maps.Copy(p.queue(c.QueueName).attributes, c.Attributes)
	return object{"QueueUrl": base + c.QueueName}, nil
}

// manage answers the calls that concern a queue as a whole.
func (p *path) manage(q *queue, c *call) (any, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch c.action {
	case "GetQueueAttributes":
		return object{"Attributes": chosen(q.allAttributes(), c.AttributeNames)}, nil
	case "SetQueueAttributes":
		maps.Copy(q.attributes, c.Attributes)
	case "PurgeQueue", "DeleteQueue":
		q.messages = slices.DeleteFunc(q.messages, func(m *message) bool { return m.delivery == nil })
	case "TagQueue", "UntagQueue", "ListQueueTags", "AddPermission", "RemovePermission":
	default:
		return nil, refusal{"InvalidAction", "Idemstorm does not simulate the action " + c.action + "."}
	}
	return object{}, nil
}

// chosen keeps the attributes that a call asks for: by name, by a prefix such as bar.*, or all.
func chosen[V any](all map[string]V, names []string) map[string]V {
	out := maps.Clone(all)
	maps.DeleteFunc(out, func(name string, _ V) bool {
		return !slices.ContainsFunc(names, func(asked string) bool {
			prefix, many := strings.CutSuffix(asked, "*")
			return asked == "All" || asked == ".*" || asked == name || many && strings.HasPrefix(name, prefix)
		})
	})
	return out
}
