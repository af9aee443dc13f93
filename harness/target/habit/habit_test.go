package habit_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

func TestTheOutageOfAConsumerStrikesItsDatabaseThroughTheRedeliveries(t *testing.T) {
	text := `{version: 6, start: {command: [sh]}, schema: {command: [sh]}, stores: {AMQP_URL: rabbitmq}, message: {queue: in, body: "{{key}}"}}`
	consumer, err := target.Parse("idemstorm.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	outage, err := scenarios.Find("outage")
	if err != nil {
		t.Fatal(err)
	}
	habit.Of(consumer).UsesSQL.Store(true)
	if s := outage.For(consumer); s.Faults[0].On != fault.Database || s.Workload.Phases[0].Retry == "" {
		t.Errorf("the first fault strikes %q, and its messages have the retries %q", s.Faults[0].On, s.Workload.Phases[0].Retry)
	}
}
