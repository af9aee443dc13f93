package target

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// Message is the message under test. {{key}} stands where the consumer finds its identity.
type Message struct {
	Queue   string            `yaml:"queue"` // or topic, or subject
	Body    Body              `yaml:"body"`
	Headers map[string]string `yaml:"headers"` // in SQS, message attributes
	ID      string            `yaml:"id"`      // the broker's own field for the id of a message
	Key     string            `yaml:"key"`     // routing key, record key or message group
}

// Published says what may happen to the messages that the service publishes to one queue or topic.
type Published struct {
	MayBe string `yaml:"may_be"` // repeated: but never lost, as from an outbox; lost: but never repeated
}

// The values of Published.MayBe.
const (
	MayBeLost     = "lost"
	MayBeRepeated = "repeated"
)

// These headers are for the harness itself. They take the fields of a message to the gateway that has it delivered.
const (
	QueueHeader      = "Message-Queue"
	MessageIDHeader  = "Message-Own-Id"
	MessageKeyHeader = "Message-Own-Key"
)

// Consumes reports whether the operation under test is a message.
func (t Target) Consumes() bool {
	m := t.Message
	return m.Queue+m.Body.Text+m.Body.File+m.ID+m.Key != "" || len(m.Headers) > 0
}

// Words name the parts of a test of this target.
func (t Target) Words() contract.Words { return contract.WordsOf(t.Consumes()) }

// MessageHeaders are the names of the headers of the message.
func (t Target) MessageHeaders() []string {
	names := slices.Sorted(maps.Keys(t.Message.Headers))
	if t.Key.In == KeyInHeader {
		names = append(names, t.Key.Header)
	}
	return names
}

// PublishedTo lists the queues whose messages may be lost, or repeated, each behind a prefix.
func (t Target) PublishedTo(prefix, mayBe string) (queues []string) {
	for _, queue := range slices.Sorted(maps.Keys(t.Publishes)) {
		if t.Publishes[queue].MayBe == mayBe {
			queues = append(queues, prefix+queue)
		}
	}
	return queues
}

// completeMessage makes the request that stands for the message.
func (t *Target) completeMessage() error {
	if err := t.validatePublishes(); err != nil || !t.Consumes() {
		return err
	}
	m := t.Message
	if t.Key.In == "" && t.Key.Name+t.Key.Header == "" {
		t.Key.In = KeyInNone
	}
	if err := t.validateMessage(); err != nil {
		return err
	}
	headers := map[string]string{QueueHeader: url.PathEscape(m.Queue), MessageIDHeader: m.ID, MessageKeyHeader: m.Key}
	maps.DeleteFunc(headers, func(_, value string) bool { return value == "" })
	maps.Copy(headers, m.Headers)
	t.Request = Request{Path: "/" + url.PathEscape(m.Queue), Headers: headers, Body: m.Body}
	return nil
}

func (t Target) validateMessage() error {
	m, isCompleted := t.Message, t.Request.Headers[QueueHeader] != ""
	for _, other := range []struct {
		field string
		given bool
	}{
		{"request", !isCompleted && t.Request.Path+t.Request.Body.Text != ""},
		{"endpoints", len(t.Endpoints) > 0},
		{"other_requests", len(t.OtherRequests) > 0},
		{"webhook", t.Webhook.Active()},
		{"users", len(t.Users) > 0},
		{"contract", t.Contract.Profile != "" || t.Contract.stated()},
		{"answers", t.Answers.stated() || len(t.Answers.Success)+len(t.Answers.Refusal)+len(t.Answers.TryAgain)+len(t.Answers.SuccessOrError) > 0},
	} {
		if other.given {
			return fmt.Errorf("%s: it is for HTTP, and this file tests a message; leave one of the two out", other.field)
		}
	}
	switch {
	case t.Running():
		return errors.New("url: a consumer that runs already cannot be given a broker of the test; write start instead")
	case m.Queue == "":
		return errors.New("message.queue: missing; write the queue, topic or subject that the service consumes")
	case m.Body.Text+m.Body.File == "":
		return errors.New(`message.body: missing; write one such as {id: "{{key}}", amount: 500}`)
	case !slices.Contains([]KeyPlace{"", KeyInNone, KeyInBody, KeyInHeader}, t.Key.In):
		return fmt.Errorf("key.in: a message has no %s; leave key out, and write {{key}} where the message has its identity", t.Key.In)
	case strings.ContainsAny(m.ID+m.Key, "\r\n\x00"):
		return errors.New("message: id or key has more than one line; write it on one")
	}
	if err := t.validateHeaderMap("message.headers", m.Headers); err != nil {
		return err
	}
	texts := m.texts()
	for _, field := range slices.Sorted(maps.Keys(texts)) {
		if _, err := parseTemplate(texts[field], t.requestFields()); err != nil {
			return fmt.Errorf("message.%s: %w", field, err)
		}
	}
	return nil
}

// texts are the fields that may have placeholders.
func (m Message) texts() map[string]string {
	return map[string]string{"body": m.Body.Text, "id": m.ID, "key": m.Key, "headers": strings.Join(slices.Collect(maps.Values(m.Headers)), "\n")}
}

// manyMessages is ManyOperations for a consumer.
func (t Target) manyMessages() error {
	for _, text := range t.Message.texts() {
		parts, _ := parseTemplate(text, t.requestFields()) // validateMessage has parsed it
		if t.Key.In != KeyInNone || len(t.Steps(SetupForKey)) > 0 || slices.ContainsFunc(parts, part.isUnique) {
			return nil
		}
	}
	return errors.New(`message: nothing tells one message from the next; write "{{key}}" where the consumer finds ` +
		"its identity: in body, headers, id or key")
}

func (t Target) validatePublishes() error {
	for _, queue := range slices.Sorted(maps.Keys(t.Publishes)) {
		if mayBe := t.Publishes[queue].MayBe; mayBe != MayBeLost && mayBe != MayBeRepeated {
			return fmt.Errorf("publishes.%s.may_be: %s; write repeated or lost", queue, cmp.Or(unknownWord(mayBe), "missing"))
		}
	}
	return nil
}

func unknownWord(word string) string {
	if word == "" {
		return ""
	}
	return fmt.Sprintf("%q is unknown", word)
}

// addSettlements adds to a contract what a consumer promises: nothing about answers, since a broker reads none.
func (t Target) addSettlements(c *contract.Contract) {
	c.Meanings = contract.Meanings{
		Success: []contract.Match{{Status: contract.StatusAcknowledged}, {Status: contract.StatusDiscarded}},
		Refusal: []contract.Match{{Status: contract.StatusDeadLettered}}, TryAgain: []contract.Match{{Status: contract.StatusReturned}},
	}
	c.Consumer, c.MayRefuseDuplicates, c.Addable = true, true, nil
	ofAnswers := []string{
		"mismatch-rejected", "replay-fidelity", "legal-transitions", "malformed-rejected", "scope-isolated", "fail-closed", "fail-open",
	}
	for _, s := range contract.Situations {
		ofAnswers = append(ofAnswers, s.Invariant())
	}
	for _, id := range ofAnswers {
		c.Unstated[id] = "a message gets no answer"
	}
	// A consumer cannot know whether a commit took place whose answer is lost. The effects show work that is half done.
	c.Unstated["executed-not-refused"] = "a dead letter does not say that its work was not done"
}
