package aws

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestQueueURLsLeadToTheEndpoint(t *testing.T) {
	const same = ""
	for _, c := range []struct{ name, value, want string }{
		{"JOBS", "https://sqs.eu-west-1.amazonaws.com/123456789012/jobs.fifo", "E/123456789012/jobs.fifo"},
		{"PREFIX", "https://eu-west-1.queue.amazonaws.com/123456789012", "E/123456789012"},
		{"ENDPOINT", "https://vpce-0a1b.sqs.us-east-1.vpce.amazonaws.com/", "E"},
		{"JOBS", "http://localhost:4566/000000000000/jobs", "E/000000000000/jobs"},
		{"JOBS", "http://localhost:4566/queue/us-east-1/000000000000/jobs", "E/queue/us-east-1/000000000000/jobs"},
		{"SQS_ENDPOINT", "http://elasticmq:9324", "E"},
		{"ALL", `{"a": "http://q/000000000000/a", "b": "http://q/000000000000/b"}`, `{"a": "E/000000000000/a", "b": "E/000000000000/b"}`},
		{"JOBS", "http://allowed/000000000000/jobs", same},
		{"S3_ENDPOINT", "http://localhost:4566", same},
		{"HOOK", "https://api.example/v1/123456789012/orders", same},
	} {
		got := LeadQueues(c.name, c.value, "E", func(u *url.URL) bool { return u.Host == "allowed" })
		if c.want == same {
			c.want = c.value
		}
		if got != c.want {
			t.Errorf("%s=%s became %s, want %s", c.name, c.value, got, c.want)
		}
	}
}

func TestEachProfileGetsMadeUpCredentialsAndNothingElse(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	_ = os.Mkdir(filepath.Join(home, ".aws"), 0o700) // the next lines would fail
	for name, text := range map[string]string{
		"credentials": "[dev]\naws_access_key_id = REAL\n",
		"config":      "[profile sso]\ncredential_process = REAL\nendpoint_url = REAL\n[sso-session REAL]\n",
	} {
		if err := os.WriteFile(filepath.Join(home, ".aws", name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	variables, err := MadeUpProfiles(t.TempDir(), func(name string) string { return map[string]string{"AWS_PROFILE": "ci"}[name] })
	credentials, _ := os.ReadFile(variables["AWS_SHARED_CREDENTIALS_FILE"])
	config, _ := os.ReadFile(variables["AWS_CONFIG_FILE"])
	if err != nil || strings.Contains(string(credentials)+string(config), "REAL") || !strings.Contains(string(config), "[profile sso]") {
		t.Errorf("%v: %s%s", err, credentials, config)
	}
	for _, name := range []string{"default", "dev", "sso", "ci"} {
		if !strings.Contains(string(credentials), "["+name+"]\naws_access_key_id = idemstorm\n") {
			t.Errorf("the profile %s is not in: %s", name, credentials)
		}
	}
}
