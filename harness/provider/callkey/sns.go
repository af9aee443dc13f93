package callkey

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// topicKey is the key of a message for a FIFO topic of SNS, which drops copies. Such a topic takes a message without a
// MessageDeduplicationId only if it tells copies by their content.
func topicKey(p Params) Key {
	topic := p.Fields.Get("TopicArn")
	if !strings.HasSuffix(topic, ".fifo") {
		return Key{}
	}
	var ids []string
	add := func(prefix string) bool {
		message := p.Fields.Get(prefix + "Message")
		if message != "" {
			ids = append(ids, cmp.Or(p.Fields.Get(prefix+"MessageDeduplicationId"), fmt.Sprintf("%x", sha256.Sum256([]byte(message)))))
		}
		return message != ""
	}
	add("")
	for n := 1; add(fmt.Sprintf("PublishBatchRequestEntries.member.%d.", n)); n++ {
	}
	if len(ids) == 0 {
		return Key{}
	}
	slices.Sort(ids) // SNS drops each copy, wherever it stands in a batch
	return Key{"MessageDeduplicationId", topic[strings.LastIndex(topic, ":")+1:] + " " + strings.Join(ids, " ")}
}
