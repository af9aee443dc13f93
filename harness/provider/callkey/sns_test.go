package callkey

import (
	"net/url"
	"testing"
)

func TestOnlyAFIFOTopicDropsCopies(t *testing.T) {
	key := func(form string) string {
		fields, _ := url.ParseQuery(form)
		return Rule{}.Find(nil, Params{Fields: fields}).Value
	}
	const fifo = "TopicArn=arn:aws:sns:r:1:paid.fifo&"
	batch := func(first, second string) string {
		const entry = "PublishBatchRequestEntries.member."
		return key(fifo + entry + "1.Message=" + first + "&" + entry + "2.Message=" + second)
	}
	switch first := key(fifo + "Message=a&MessageDeduplicationId=1"); {
	case first == "", first != key(fifo+"Message=b&MessageDeduplicationId=1"), first == key(fifo+"Message=a&MessageDeduplicationId=2"):
		t.Errorf("the key %q does not follow MessageDeduplicationId", first)
	case key(fifo+"Message=a") == "", key(fifo+"Message=a") == key(fifo+"Message=b"):
		t.Error("without an id, the key does not follow the content")
	case batch("a", "b") != batch("b", "a"), batch("a", "b") == batch("a", "c"):
		t.Error("the key of a batch follows the order of its entries, or not their content")
	case key("TopicArn=arn:aws:sns:r:1:paid&Message=a&MessageDeduplicationId=1") != "":
		t.Error("a standard topic has a key")
	}
}
