package contract

import (
	"net/http"
	"slices"
	"strings"
)

// connectionHeaders belong to one transmission or to the infrastructure in front of a service, and not to the answer that a service stores.
var connectionHeaders = []string{
	"accept-ranges", "age", "alt-svc", "cache-control", "connection", "content-encoding", "content-length", "date", "expires", "keep-alive", "nel",
	"origin-agent-cluster", "pragma", "proxy-connection", "referrer-policy", "report-to", "retry-after", "set-cookie", "strict-transport-security",
	"trailer", "transfer-encoding", "upgrade", "vary", "via", "warning", "www-authenticate", "x-content-type-options", "x-dns-prefetch-control",
	"x-download-options", "x-frame-options", "x-permitted-cross-domain-policies", "x-powered-by", "x-xss-protection",
}

// transmissionHeaders are more such headers, from the standards for HTTP, caches, traces and browsers.
var transmissionHeaders = []string{
	"access-control-allow-credentials", "access-control-allow-headers", "access-control-allow-methods",
	"access-control-allow-origin", "access-control-expose-headers", "access-control-max-age", "cache-status",
	"content-digest", "content-security-policy", "content-security-policy-report-only", "cross-origin-embedder-policy",
	"cross-origin-opener-policy", "cross-origin-resource-policy", "idempotency-key", "permissions-policy", "server",
	"server-timing", "signature", "signature-input", "timing-allow-origin", "traceparent", "tracestate",
}

// resultHeaders describe the result of a request, by RFC 9110.
var resultHeaders = []string{"content-location", "content-type", "etag", "location"}

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

// HeaderRole says whether a replay must repeat a header of the first answer.
type HeaderRole int

// The roles.
const (
	HeaderUnknown  HeaderRole = iota // only the answers can show it
	HeaderReplayed                   // by the HTTP standard, or declared
	HeaderVaries                     // by a standard, declared, or seen in the controls
)

// RoleOf returns the role of a header.
func (c *Contract) RoleOf(name string) HeaderRole {
	switch m := &c.Meanings; {
	case hasName(m.ReplayedHeaders, name):
		return HeaderReplayed
	case hasName(m.VaryingHeaders, name), strings.EqualFold(name, c.Marker.Header):
		return HeaderVaries
	case hasName(connectionHeaders, name), hasName(transmissionHeaders, name):
		return HeaderVaries
	case hasName(resultHeaders, name):
		return HeaderReplayed
	}
	return HeaderUnknown
}

// Reads reports whether the meaning of an answer with this status may depend on a header, so that it must be recorded.
func (m *Meanings) Reads(status int, name string) bool {
	if status/100 == 3 && name == "Location" || status == http.StatusAccepted && name == "Retry-After" {
		return true
	}
	for _, list := range [...][]Match{m.Success, m.Refusal, m.TryAgain, m.SuccessOrError} {
		for _, match := range list {
			for declared := range match.Header {
				if strings.EqualFold(declared, name) {
					return true
				}
			}
		}
	}
	return false
}

// HeaderLines returns the headers that keep chooses as "Name: value", in the order of their names.
func HeaderLines(header http.Header, keep func(name string) bool) (lines []string) {
	for name, values := range header {
		if keep(name) {
			lines = append(lines, name+": "+strings.Join(values, ", "))
		}
	}
	slices.Sort(lines)
	return lines
}
