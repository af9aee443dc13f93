package collector

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestACollectorIsKnownByItsProtocolAlone(t *testing.T) {
	for _, c := range []struct{ url, header, body, want string }{
		{"http://x/api/42/envelope/?sentry_key=k", "", "{}\n{}", "Sentry"},
		{"http://x/api/42/store/", "X-Sentry-Auth: Sentry sentry_key=k", "{}", "Sentry"},
		{"http://x/otlp/v1/traces", "Content-Type: application/x-protobuf", "\n\x00", "OTLP"},
		{"http://x/v1/metrics", "", `{"resourceMetrics":[]}`, "OTLP"},
		{"http://x/opentelemetry.proto.collector.trace.v1.TraceService/Export", "Content-Type: application/grpc", "", "OTLP"},
		{"http://x/api/v2/spans", "", `[{"id":"1","traceId":"2"}]`, "Zipkin"},
		{"http://x/metrics/job/shop/instance/1", "", "# HELP orders\norders 1\n", "Prometheus push"},
		{"http://x/v0.4/traces", "Datadog-Meta-Lang: go", "\x90", "Datadog"},
		{"http://x/config/v1/agents?service.name=shop", "", "", "Elastic APM"},

		{"https://o1.ingest.sentry.io/orders", "", "{}", ""},
		{"http://x/api/42/envelope/", "", `{"to":"ann"}`, ""},
		{"http://x/v1/metrics", "", `{"customer":"ann","units":5}`, ""},
		{"http://x/metrics/job/7", "", `{"hours":5}`, ""},
		{"http://x/v1/charges", "Sentry-Trace: 1-2", `{"traceId":"2"}`, ""},
	} {
		r, w := httptest.NewRequest(http.MethodPost, c.url, strings.NewReader(c.body)), httptest.NewRecorder()
		if name, value, has := strings.Cut(c.header, ": "); has {
			r.Header.Set(name, value)
		}
		got := Answer(w, r)
		if rest, _ := io.ReadAll(r.Body); got != c.want || got == "" && string(rest) != c.body {
			t.Errorf("%s is %q with the body %q left, want %q", c.url, got, rest, c.want)
		}
		if strings.Contains(c.header, "protobuf") && w.Body.Len() > 0 {
			t.Errorf("%s was answered %q, which is no protobuf", c.url, w.Body)
		}
	}
}

func TestLinesWithMetricsAreKnown(t *testing.T) {
	for line, want := range map[string]bool{
		"orders.made:1|c\n": true, "t:3.5|ms|#env:dev": true, "shop.orders 1 1700000000\n": true,
		"set key 0 0 5\r\n": false, "PAY:500|EUR\n": false, "": false,
	} {
		if SendsMetrics([]byte(line)) != want {
			t.Errorf("%q: want %v", line, want)
		}
	}
}
