package target

import (
	"maps"
	"slices"
	"strings"
)

// upperMethods reads a method such as post as POST. It changes copies, because the caller keeps its lists and maps.
func (t *Target) upperMethods() {
	t.Request.Method = strings.ToUpper(t.Request.Method)
	t.Reset.Request.Method = strings.ToUpper(t.Reset.Request.Method)
	t.OtherRequests = withUpperMethods(t.OtherRequests)
	t.Setup = slices.Clone(t.Setup)
	for i, step := range t.Setup {
		t.Setup[i].Request.Method = strings.ToUpper(step.Request.Method)
	}
	t.Endpoints = maps.Clone(t.Endpoints)
	for name, e := range t.Endpoints {
		e.Method, e.OtherRequests = strings.ToUpper(e.Method), withUpperMethods(e.OtherRequests)
		t.Endpoints[name] = e
	}
}

func withUpperMethods(requests []OtherRequest) []OtherRequest {
	requests = slices.Clone(requests)
	for i, r := range requests {
		requests[i].Method = strings.ToUpper(r.Method)
	}
	return requests
}
