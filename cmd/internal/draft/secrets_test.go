package draft

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheSavedFileHasNoSecretThatResultsHide(t *testing.T) {
	const body = `{"id": "1", "pass": "FAKEa", "access_token": "FAKEb", "card": {"number": "FAKEc"}, "item": "book", "ref": "ab91xQ7cd3kk"}`
	service := recorded.Service{
		Command: []string{"serve", "--password=hunter22"}, IsCredential: isCredential, Hides: resultsHide,
		Env: map[string]string{
			"VENDOR_SECRET": "FAKEd", "MAPS_KEY": "FAKE-e-e-e", "VENDOR": "FAKEf91xQ7cd", "STORE": "redis://app:FAKEg@cache",
			"MODE": "production", "DB_PORT": "{{database_port}}",
		},
	}
	for _, flags := range []Options{
		{Message: recorded.Message{Body: body, Queue: "q", Broker: "AMQP_URL=rabbitmq"}},
		{Lines: []string{"curl 'localhost/orders?key=FAKEh91xQ&page=2' -H Idempotency-Key:1 -H 'Client-Key: FAKEi91xQ' " +
			"-H 'X-Session-Id: FAKEj91xQ' -H 'X-Region: europe' --json '" + body + "'"}},
	} {
		_, file, err := flags.draft(service)
		text := string(file.Text)
		if err != nil || strings.Contains(text, "FAKE") || !strings.Contains(text, "MODE: production") || !strings.Contains(text, `"book"`) {
			t.Errorf("%v: %s", err, text)
		}
		if !strings.Contains(file.Warning, "in: a command, body ref.") {
			t.Errorf("the warning is %q", file.Warning)
		}
		for name, value := range file.Variables {
			t.Setenv(name, value)
		}
		read, err := target.Parse("t.yaml", file.Text)
		if err != nil || read.Start.Env["STORE"] != service.Env["STORE"] || read.Request.Body.Text != body && read.Message.Body.Text != body {
			t.Errorf("%v: the values do not come back from %s", err, text)
		}
	}
}

func TestATokenInAPathBecomesAVariableAndAnObjectIDStays(t *testing.T) {
	service := recorded.Service{Command: []string{"serve"}, IsCredential: isCredential, Hides: resultsHide}
	for segment, hidden := range map[string]bool{"65a93dd15d4d39145930c212": false, "15a93dd15d4d39145930c212": true} {
		flags := Options{Lines: []string{"curl -X POST localhost/products/" + segment + "/reviews"}}
		_, file, err := flags.draft(service)
		if err != nil || strings.Contains(string(file.Text), segment) == hidden || (file.Variables["IDEMSTORM_PATH"] == segment) != hidden {
			t.Errorf("%s: %v, and the file is\n%s", segment, err, file.Text)
		}
	}
}
