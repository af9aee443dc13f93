package aws

import (
	"encoding/xml"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
)

func TestSNSIsAnsweredInXML(t *testing.T) {
	r, w := httptest.NewRequest(http.MethodPost, "/", nil), httptest.NewRecorder()
	form := url.Values{"Action": {"PublishBatch"}, "Version": {"2010-03-31"}, "PublishBatchRequestEntries.member.1.Id": {"a<b"}}
	if AnswerQuery(w, r, form) {
		t.Error("a call without a signature was answered")
	}
	r.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=k/20260101/us-east-1/sns/aws4_request")
	var got struct {
		ID        string `xml:"PublishBatchResult>Successful>member>Id"`
		MessageID string `xml:"PublishBatchResult>Successful>member>MessageId"`
	}
	if !AnswerQuery(w, r, form) || xml.Unmarshal(w.Body.Bytes(), &got) != nil || got.ID != "a<b" || got.MessageID == "" {
		t.Errorf("got %s", w.Body)
	}
}
