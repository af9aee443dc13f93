// Package aws keeps a service from the user's account and queues at Amazon Web Services. The SDKs prefer a profile to the
// credentials in the environment, and some prefer the host of a queue's URL to the endpoint.
package aws

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// The kind of store that simulates SQS, and the variable in which the SDKs look for its address.
const (
	SQS         = "sqs"
	SQSEndpoint = "AWS_ENDPOINT_URL_SQS"
)

// ServesSQS reports whether a host is an endpoint of SQS, such as sqs.eu-west-1.amazonaws.com. Older SDKs use
// eu-west-1.queue.amazonaws.com.
func ServesSQS(host string) bool {
	if strings.HasSuffix("."+host, ".queue.amazonaws.com") {
		return true
	}
	if _, behind, private := strings.Cut(host, "."); private && strings.HasPrefix(host, "vpce-") {
		host = behind
	}
	service, _, _ := strings.Cut(host, ".")
	ofAWS := func(domain string) bool { return strings.HasSuffix(host, domain) }
	return (service == "sqs" || service == "sqs-fips") &&
		slices.ContainsFunc([]string{".amazonaws.com", ".amazonaws.com.cn", ".api.aws"}, ofAWS)
}

var (
	anyURL = regexp.MustCompile(`https?://[^\s"',;/?#]+[^\s"',;]*`)
	// queuePath is an account and a queue. LocalStack may put the region first.
	queuePath = regexp.MustCompile(`^(/queue/[a-z]+(-[a-z]+)+-\d)?/\d{12}/[\w-]{1,80}(\.fifo)?$`)
	namesSQS  = regexp.MustCompile(`(?i)(^|[^a-z])sqs($|[^a-z])`)
)

// LeadQueues returns the value of a variable with the URLs of its queues, and of SQS itself, at another endpoint. It
// leaves a URL alone if keep is true for it.
func LeadQueues(name, value, endpoint string, keep func(*url.URL) bool) string {
	return anyURL.ReplaceAllStringFunc(value, func(address string) string {
		u, err := url.Parse(address)
		if err != nil || keep(u) {
			return address
		}
		if ServesSQS(u.Hostname()) || queuePath.MatchString(u.Path) || namesSQS.MatchString(name) {
			return endpoint + strings.TrimSuffix(u.RequestURI(), "/")
		}
		return address
	})
}

// HasQueue says whether a value holds the URL of a queue, or an endpoint of SQS.
func HasQueue(value string) bool {
	return LeadQueues("", value, "", func(*url.URL) bool { return false }) != value
}

var scope = regexp.MustCompile(`(?i)\r\nauthorization: *AWS4-[^\r]*/([\w-]+)/aws4_request`)

// SignedFor is the service, such as sqs, for which the head of an HTTP request is signed; "" for none. An emulator such
// as LocalStack serves all of them at one address.
func SignedFor(head []byte) string {
	if m := scope.FindSubmatch(head); m != nil {
		return string(m[1])
	}
	return ""
}
