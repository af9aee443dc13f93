package aws

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestBucketsExistAndTakeObjects(t *testing.T) {
	const signed, unanswered = "AWS4-HMAC-SHA256 Credential=key/20260101/us-east-1/s3/aws4_request", "unanswered"
	for _, c := range []struct{ method, url, authorization, want string }{
		{"GET", "/pictures/?location=", "", "<LocationConstraint"},
		{"HEAD", "/pictures", signed, "200"},
		{"PUT", "/pictures/a.png", signed, `200 "d41d8cd98f00b204e9800998ecf8427e"`},
		{"POST", "http://pictures.s3.example/a.png?uploads", signed, "<Bucket>pictures</Bucket><Key>a.png</Key>"},
		{"GET", "/pictures/a.png", signed, unanswered},
		{"HEAD", "http://pictures.s3.example/a.png", signed, unanswered},
		{"GET", "/weather?location=Oslo", "", unanswered},
		{"PUT", "/orders/1", "Bearer a", unanswered},
	} {
		w, r, got := httptest.NewRecorder(), httptest.NewRequest(c.method, c.url, nil), unanswered
		if r.Header.Set("Authorization", c.authorization); AnswerBucket(w, r, nil) {
			got = fmt.Sprintln(w.Code, w.Header().Get("ETag"), w.Body)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s %s: %s, want %s", c.method, c.url, got, c.want)
		}
	}
}
