package collector

import (
	"net/http"
	"regexp"
)

func known(name string, status int, path string, signs ...sign) protocol {
	return protocol{name, regexp.MustCompile(path), signs, status}
}

const ok, accepted, noContent = http.StatusOK, http.StatusAccepted, http.StatusNoContent

// protocols has one line for each protocol. Services for analytics are none: a purchase that is counted twice is wrong.
var protocols = []protocol{
	known("Sentry", ok, `/api/\w+/(envelope|store)/?$`, header("X-Sentry-Auth", "sentry_key"), query("sentry_key"), content("sentry-envelope")),
	known("Bugsnag", accepted, `^/(sessions?)?$`, header("Bugsnag-Payload-Version", "")),
	known("Rollbar", ok, `^/api/1/item/?$`, header("X-Rollbar-Access-Token", ""), body(`"notifier"`)),
	known("Honeybadger", http.StatusCreated, `^/v1/notices`, body(`"notifier"`)),
	known("Airbrake", http.StatusCreated, `^/api/v3/projects/\d+/notices$`, body(`"notifier"`)),

	known("OTLP", ok, `/v1/(traces|metrics|logs)$`, content("application/x-protobuf"), body(`^\s*\{\s*"resource_?([Ss]pans|[Mm]etrics|[Ll]ogs)"`)),
	known("OTLP", ok, `^/opentelemetry\.proto\.collector\.[\w.]+/Export$`, content("application/grpc")),
	known("Zipkin", accepted, `/api/v[12]/spans$`, content("protobuf"), content("thrift"), body(`(?s)^\s*\[\s*(\]|\{.*"traceId")`)),
	known("Jaeger", accepted, `/api/traces$`, content("thrift")),
	known("Jaeger", ok, `^/jaeger\.api_v2\.CollectorService/PostSpans$`, content("application/grpc")),

	known("Prometheus push", ok, `/metrics/job(@base64)?/[^/]`, content("io.prometheus.client"), body(`^(\s*$|# (HELP|TYPE) |[a-zA-Z_:][\w:]*(\{.*\})? [-+\d.])`)),
	known("Prometheus remote write", noContent, `/`, header("X-Prometheus-Remote-Write-Version", "")),
	known("Loki", noContent, `/loki/api/v1/push$`, content("protobuf"), body(`"streams"`)),

	known("Datadog", ok, `^/(v\d\.\d/(traces|stats|config|pipeline_stats)|telemetry/proxy/.+|profiling/v1/input)$`,
		header("Datadog-Meta-Lang", ""), header("X-Datadog-Trace-Count", ""), header("DD-Telemetry-Request-Type", ""),
		header("DD-EVP-Origin", ""), body(`"client_tracer"`)),
	known("Datadog", accepted, `^/api/v[12]/(series|distribution_points|check_run|logs|apmtelemetry)$`, header("DD-API-KEY", ""), query("api_key")),
	known("New Relic", ok, `^/agent_listener/invoke_raw_method$`, query("license_key")),
	known("New Relic", accepted, `^/(metric|trace|log)/v1$`, header("Api-Key", ""), header("X-License-Key", ""), header("X-Insert-Key", "")),
	known("Elastic APM", accepted, `/intake/v2/events$`, content("ndjson")),
	known("Elastic APM", ok, `/config/v1/agents$`, query("service.name")),
	known("Honeycomb", ok, `^/1/(batch|events)/`, header("X-Honeycomb-Team", "")),
	known("Splunk", ok, `^/services/collector`, header("Authorization", "Splunk ")),
	known("Application Insights", ok, `^/v2(\.1)?/track$`, body(`"iKey"`)),
}
