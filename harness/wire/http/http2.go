package httpwire

import (
	"cmp"
	"net/http"
)

// sameProtocol passes a call on in HTTP/2 if it came so. Without TLS, nothing else says which version a service speaks.
type sameProtocol struct{}

var unencryptedHTTP2 = func() *http.Transport {
	t := &http.Transport{Protocols: new(http.Protocols), DisableKeepAlives: true}
	t.Protocols.SetUnencryptedHTTP2(true)
	return t
}()

func (sameProtocol) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.ProtoMajor == 2 && r.URL.Scheme == "http" {
		return unencryptedHTTP2.RoundTrip(r)
	}
	return http.DefaultTransport.RoundTrip(r)
}

// failedInGRPC reports whether an answer is an error of gRPC, which has the status 200 as well.
func failedInGRPC(h http.Header) bool {
	return cmp.Or(h.Get("Grpc-Status"), h.Get(http.TrailerPrefix+"Grpc-Status"), "0") != "0"
}
