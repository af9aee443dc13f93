package record

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// A signature expires, and a suite may sign with another secret than the started service has. So a signed request needs
// its form and the secret of the service. Both are in the project.

// findSigners gives a signer to each request whose signature a secret of the project explains.
func findSigners(ctx context.Context, bed *testbed.Testbed, kept []*Kept) {
	var secrets []string
	for _, k := range kept {
		if !webhook.MayBeSigned(k.Header) {
			continue
		}
		if secrets == nil {
			secrets = secretsOf(bed)
		}
		if k.Signer = webhook.Explain(k.Header, k.Body, secrets); k.Signer.Active() {
			k.Signer.Secret = secretOfService(ctx, bed, *k, secrets)
		}
	}
}

// secretOfService is the first one for which the service answers otherwise than for a wrong one; or else the suite's.
func secretOfService(ctx context.Context, bed *testbed.Testbed, k Kept, secrets []string) string {
	const mostTries = 1000
	status := func(secret string) int {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		req, err := http.NewRequestWithContext(ctx, k.Method, bed.URLs()[0]+k.Path, bytes.NewReader(k.Body))
		signer := k.Signer
		if signer.Secret = secret; err != nil || signer.Validate() != nil {
			return 0
		}
		req.Header, req.Host = k.Header.Clone(), k.Header.Get("Host")
		signer.Sign(req.Header, k.Body, time.Now())
		answer, err := seal.Client.Do(req)
		if err != nil {
			return 0
		}
		_ = answer.Body.Close()
		return answer.StatusCode
	}
	refusal := status("bm8gc2VjcmV0IG9mIGFueSBzZXJ2aWNl")
	for _, secret := range slices.Insert(slices.Clone(secrets[:min(len(secrets), mostTries)]), 0, k.Signer.Secret) {
		if got := status(secret); got != 0 && got != refusal && got != http.StatusTooManyRequests {
			return secret
		}
	}
	return k.Signer.Secret
}

// literal matches a text in quotes, and the default of a shell variable.
var literal = regexp.MustCompile("[\"'`]([^\\s\"'`]{3,128})[\"'`]|(?::-|=)([\\w.+/=-]{3,128})")

// secretsOf lists the values of the service's variables, and then the texts in its project. Those of lines that speak
// of a secret come first.
func secretsOf(bed *testbed.Testbed) []string {
	var likely, others []string
	for _, source := range bed.Target.Project().Sources {
		likely = append(likely, slices.Sorted(maps.Values(source.Values))...)
	}
	likely = append(slices.Sorted(maps.Values(bed.Target.Start.Env)), likely...)
	for _, line := range project.Lines(bed.Target.WorkDir()) {
		for _, m := range literal.FindAllStringSubmatch(line, -1) {
			if strings.Contains(strings.ToLower(line), "secret") {
				likely = append(likely, m[1]+m[2])
			} else {
				others = append(others, m[1]+m[2])
			}
		}
	}
	seen := map[string]bool{"": true}
	return slices.DeleteFunc(append(likely, others...), func(s string) bool {
		known := seen[s]
		seen[s] = true
		return known
	})
}
