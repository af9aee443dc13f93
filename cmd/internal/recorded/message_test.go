package recorded

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestAMessageWithANumberAsItsIDStaysAsItIs(t *testing.T) {
	file, err := FromMessage(Message{Body: `{"n": 1, "id": 1}`, Queue: "q"}, Service{Command: []string{"worker"}})
	read, unread := target.Parse("t.yaml", file.Text)
	if err != nil || unread != nil || strings.Contains(read.Message.Body.Text, "{{") || !read.MayRewind() || read.Key.In != target.KeyInNone {
		t.Errorf("%v, %v:\n%s", err, unread, file.Text)
	}
}

func TestAMessageBecomesATargetFileOrOneLine(t *testing.T) {
	for _, c := range []struct{ body, key, broker, want string }{
		{`{"id": "1", "note": "${HOME}"}`, "", "AMQP_URL=rabbitmq", `name: id`},
		{`{"event": {"ref": "a"}}`, "event.ref", "", `name: event.ref`},
		{`order {{key}}`, "", "", "order {{key}}"},
		{`{"n": 1}`, "", "", `body: '{"n": 1}'`},
		{`{"id": "1"}`, "ref", "", "correct --key"},
		{`{"id": "1"}`, "", "rabbitmq", "write the variable and the kind"},
	} {
		file, err := FromMessage(Message{Body: c.body, Queue: "q", Broker: c.broker}, Service{Command: []string{"worker"}, Key: c.key})
		if got := fmt.Sprint(string(file.Text), err); !strings.Contains(got, c.want) {
			t.Errorf("%s gave %s, want %q in it", c.body, got, c.want)
		}
		if read, unread := target.Parse("t.yaml", file.Text); err == nil && (unread != nil || read.Message.Body.Text != c.body) {
			t.Errorf("%s was read back as %q, %v", c.body, read.Message.Body.Text, unread)
		}
	}
}
