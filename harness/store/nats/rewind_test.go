//go:build live

package nats

import (
	"errors"
	"testing"

	gonats "github.com/nats-io/nats.go"

	"github.com/idemstorm/idemstorm/harness/store/brokertest"
)

func TestARewindFreesLaterIDsAndRestoresBuckets(t *testing.T) {
	b := newBed(t, "")
	u := b.user(1).addStream(t).pulls(t, 0)
	isDropped := func(subject, id string) bool {
		ack, err := u.js.Publish(subject, []byte(id), gonats.MsgId(id))
		must(t, err)
		return ack.Duplicate
	}
	bucket, err := u.js.CreateKeyValue(&gonats.KeyValueConfig{Bucket: "keys"})
	must(t, err)
	_, err = bucket.PutString("stock", "5")
	must(t, err)
	isDropped(brokertest.Output, "early")
	saved, err := b.Checkpoint(b.ctx)
	must(t, err)
	for range 3 {
		if !isDropped(brokertest.Output, "early") || isDropped(brokertest.Input, "a") || !isDropped(brokertest.Input, "a") {
			t.Fatal("the stream must take the later id once, and the earlier one never")
		}
		if b.receive(u, "a", 1); u.last.Header.Get(idHeader) != "a" {
			t.Errorf("the headers are %v", u.last.Header)
		}
		_, err = bucket.Create("claim", nil)
		must(t, errors.Join(err, bucket.Delete("stock"), u.Acknowledge(b.ctx)))
		_, err = saved.Rewind(b.ctx)
		must(t, err)
		stock, err := bucket.Get("stock")
		must(t, err)
		info, err := u.js.StreamInfo("S")
		if must(t, err); string(stock.Value()) != "5" || info.State.Msgs != 1 {
			t.Fatalf("the stock is %s, and the stream has %d messages", stock.Value(), info.State.Msgs)
		}
	}
}
