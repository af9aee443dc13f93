package sqs

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/brokertest"
)

// post makes a call of the JSON protocol.
func post(ctx context.Context, base, action, queue string, parameters object) (gjson.Result, error) {
	parameters["QueueUrl"] = base + "/" + account + "/" + queue
	body, _ := json.Marshal(parameters)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, base, bytes.NewReader(body))
	if err != nil {
		return gjson.Result{}, err
	}
	req.Header.Set("X-Amz-Target", "AmazonSQS."+action)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return gjson.Result{}, err
	}
	defer resp.Body.Close()
	if body, err = io.ReadAll(resp.Body); err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", resp.Header.Get("X-Amzn-Query-Error"), body)
	}
	return gjson.ParseBytes(body), err
}

// consumer keeps a long poll open.
type consumer struct {
	base     string
	messages chan gjson.Result
	last     gjson.Result
	kill     func()
}

func (c *consumer) Receive(ctx context.Context) (string, error) {
	select {
	case c.last = <-c.messages:
		return c.last.Get("Body").String(), nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (c *consumer) Acknowledge(ctx context.Context) error {
	_, err := post(ctx, c.base, "DeleteMessage", brokertest.Input, object{"ReceiptHandle": c.last.Get("ReceiptHandle").String()})
	return err
}

func (c *consumer) Publish(ctx context.Context, queue, body string) error {
	_, err := post(ctx, c.base, "SendMessage", queue, object{"MessageBody": body})
	return err
}

func (c *consumer) Kill() { c.kill() }

func TestConformance(t *testing.T) {
	driver := Driver
	driver.Start = func(ctx context.Context, spec store.Spec) (store.Store, error) {
		s, err := Driver.Start(ctx, spec)
		s.(*server).habits = habits{concurrent: true, longest: 1 << 50} // no time-out may race the test
		return s, err
	}
	brokertest.Run(t, driver, func(t *testing.T, base string) brokertest.Client {
		ctx, cancel := context.WithCancel(t.Context())
		var polling sync.WaitGroup
		c := &consumer{base: base, messages: make(chan gjson.Result, 8), kill: func() { cancel(); polling.Wait() }}
		polling.Go(func() {
			for ctx.Err() == nil {
				got, _ := post(ctx, base, "ReceiveMessage", brokertest.Input, object{"WaitTimeSeconds": 20})
				for _, m := range got.Get("Messages").Array() {
					c.messages <- m
				}
			}
		})
		return c
	})
}

// open returns a new SQS, its endpoint, and a function that makes calls which must succeed.
func open(t *testing.T) (*server, string, func(action, queue string, parameters object) gjson.Result) {
	s, _ := Driver.Start(t.Context(), store.Spec{})
	t.Cleanup(func() { _ = s.Close(context.Background()) })
	p, err := s.Connect(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	return s.(*server), p.URL(), func(action, queue string, parameters object) gjson.Result {
		t.Helper()
		got, err := post(t.Context(), p.URL(), action, queue, parameters)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
}

func TestAFIFOQueueDropsRepetitionsAndKeepsTheOrderOfAGroup(t *testing.T) {
	s, base, call := open(t)
	s.habits = habits{concurrent: true, longest: 1 << 50}
	send := func(body, group string) object {
		return object{"Id": body, "MessageBody": body, "MessageGroupId": group, "MessageDeduplicationId": body}
	}
	call("SendMessageBatch", "q.fifo", object{"Entries": []object{send("a", "1"), send("b", "1"), send("c", "2")}})
	call("SendMessage", "q.fifo", send("a", "1"))
	if changes, _ := s.Changes(t.Context()); len(changes) != 3 {
		t.Errorf("%d messages count as published, want 3", len(changes))
	}
	receive := func() gjson.Result { return call("ReceiveMessage", "q.fifo", object{}).Get("Messages.0") }
	first, second, third := receive(), receive(), receive()
	call("DeleteMessage", "q.fifo", object{"ReceiptHandle": first.Get("ReceiptHandle").String()})
	if got := fmt.Sprint(first.Get("Body"), second.Get("Body"), third.Get("Body"), receive().Get("Body")); got != "a c  b" {
		t.Errorf("received %q, want b only after a is deleted", got)
	}
	if _, err := post(t.Context(), base, "SendMessage", "q.fifo", object{"MessageBody": "d"}); !strings.Contains(fmt.Sprint(err), "MissingParameter") {
		t.Errorf("a message without a group got %v", err)
	}
}

func TestAMessageThatIsGivenUpComesAgainAtOnceUntilItIsDeadLettered(t *testing.T) {
	s, _, call := open(t)
	policy := `{"deadLetterTargetArn": "arn:aws:sqs:us-east-1:1:dead", "maxReceiveCount": "2"}`
	call("SetQueueAttributes", "q", object{"Attributes": object{"RedrivePolicy": policy, "VisibilityTimeout": "43200"}})
	s.habits.seen = true // it works on one message at a time
	for _, want := range []store.Settlement{{Fate: store.Returned}, {Fate: store.DeadLettered, Redelivered: true, DeadLetters: "dead"}} {
		done := make(chan store.Settlement)
		go func() {
			got, _ := s.Deliver(t.Context(), 1, store.Message{Operation: "a", Queue: "q", Body: []byte("a")})
			done <- got
		}()
		call("ReceiveMessage", "q", object{"WaitTimeSeconds": 600})
		call("ReceiveMessage", "q", object{})
		if got := <-done; got != want {
			t.Fatalf("the delivery ended as %+v, want %+v", got, want)
		}
	}
	if changes, _ := s.Changes(t.Context()); len(changes) != 1 || changes[0].Table != "dead letters in dead" {
		t.Errorf("changes are %+v, want one dead letter", changes)
	}
}

func TestAMessageOfTheServiceCanReachASecondProcessWhileTheFirstHasIt(t *testing.T) {
	s, first, call := open(t)
	s.habits = habits{concurrent: true, longest: 1 << 50}
	second, err := s.Connect(t.Context(), 2)
	repeats := brokertest.NewRepeats(s)
	if err != nil || s.paths[1].SetController(repeats) != nil {
		t.Fatal(err)
	}
	call("SendMessage", "q.fifo", object{"MessageBody": "job", "MessageGroupId": "1"})
	receive := func(base string) gjson.Result {
		got, _ := post(t.Context(), base, "ReceiveMessage", "q.fifo", object{"AttributeNames": []string{"All"}})
		return got.Get("Messages.0") // an error shows as no message
	}
	held := make(chan gjson.Result)
	go func() { held <- receive(first) }()
	if <-repeats.Held; !repeats.To(2) {
		t.Error("the delivery is not known")
	}
	original := <-held
	if again := receive(first); again.Exists() {
		t.Errorf("the first process got the copy: %s", again)
	}
	copied := receive(second.URL())
	if copied.Get("MessageId").Str != original.Get("MessageId").Str || copied.Get("Attributes.ApproximateReceiveCount").Int() != 2 {
		t.Errorf("the second process got %s after %s", copied, original)
	}
	for i, m := range []gjson.Result{original, copied} {
		call("DeleteMessage", "q.fifo", object{"ReceiptHandle": m.Get("ReceiptHandle").Str})
		if left, _ := s.Backlog(t.Context()); left != 1-i {
			t.Errorf("%d messages are left after %d deletions", left, i+1)
		}
	}
}

func TestTheQueryProtocolHasTheSameResults(t *testing.T) {
	_, base, _ := open(t)
	const entry = "SendMessageBatchRequestEntry.1."
	for _, c := range []struct {
		form url.Values
		want []string
	}{
		{url.Values{
			"Action": {"SendMessageBatch"}, entry + "Id": {"x"}, entry + "MessageBody": {"a<b"}, entry + "DelaySeconds": {"0"},
			entry + "MessageAttribute.1.Name":              {"timestamp"},
			entry + "MessageAttribute.1.Value.DataType":    {"Number"},
			entry + "MessageAttribute.1.Value.StringValue": {"1493147359900"},
		}, []string{"<SendMessageBatchResultEntry><Id>x</Id>", ">235c5c510d26fb653d073faed50ae77c<"}}, // the sum is that of moto's tests
		{url.Values{"Action": {"ReceiveMessage"}, "MessageAttributeName.1": {"All"}, "AttributeName.1": {"ApproximateReceiveCount"}}, []string{
			"<Message><Attribute><Name>ApproximateReceiveCount</Name><Value>1</Value></Attribute><Body>a&lt;b</Body>",
			"<MessageAttribute><Name>timestamp</Name><Value><DataType>Number</DataType>",
		}},
		{url.Values{"Action": {"ReceiveMessage"}, "MaxNumberOfMessages": {"many"}}, []string{"<Code>InvalidParameterValue</Code>"}},
		{url.Values{"Action": {"StartMessageMoveTask"}}, []string{"<Code>InvalidAction</Code>"}},
	} {
		resp, err := http.PostForm(base+"/"+account+"/q", c.form)
		if err != nil {
			t.Fatal(err)
		}
		got, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		for _, want := range c.want {
			if !bytes.Contains(got, []byte(want)) {
				t.Errorf("%s lacks %s", got, want)
			}
		}
	}
}

func TestOnlyTheEndpointsOfSQSAreServed(t *testing.T) {
	for host, want := range map[string]bool{
		"sqs.eu-west-1.amazonaws.com": true, "queue.amazonaws.com": true, "eu-west-1.queue.amazonaws.com": true,
		"s3.eu-west-1.amazonaws.com": false, "sqs.example.com": false,
	} {
		if aws.ServesSQS(host) != want {
			t.Errorf("ServesSQS(%s) is not %v", host, want)
		}
	}
}
