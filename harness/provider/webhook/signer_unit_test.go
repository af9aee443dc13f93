package webhook

import (
	"net/http"
	"testing"
	"time"
)

// The value is that of RFC 2202, section 3, test case 2.
func TestTheGeneralFormSignsWhatTheFileSays(t *testing.T) {
	s := Signer{
		Sender: general, Secret: "Jefe", Hash: "sha1", Signs: "what do ya {{body}}",
		Headers: map[string]string{"X-Sign": "{{time}}/{{signature}}"},
	}
	h := http.Header{}
	s.Sign(h, []byte("want for nothing?"), time.Unix(7, 0))
	if err := s.Validate(); err != nil || h.Get("X-Sign") != "7/effcdf6ae5eb2fa2d27416d5f184df9c259a7c79" {
		t.Errorf("%v, %v", h, err)
	}
}

func TestTheGeneralFormSignsHeaders(t *testing.T) {
	s := Signer{
		Sender: general, Secret: "Jefe", Hash: "sha1", Signs: "what {{header:x-id}} {{body}}",
		Headers: map[string]string{"X-Sign": "{{signature}}"},
	}
	h := http.Header{"X-Id": {"do ya"}}
	s.Sign(h, []byte("want for nothing?"), time.Unix(7, 0))
	if err := s.Validate(); err != nil || h.Get("X-Sign") != "effcdf6ae5eb2fa2d27416d5f184df9c259a7c79" {
		t.Errorf("%v, %v", h, err)
	}
}

func TestShopifySendsAnEventIDUnlessTheRequestHasOne(t *testing.T) {
	for own, want := range map[string]string{"": "delivery-1", "event-1": "event-1"} {
		h := http.Header{"X-Shopify-Webhook-Id": {"delivery-1"}, "X-Shopify-Event-Id": {own}}
		Signer{Sender: "shopify", Secret: "s"}.Sign(h, nil, time.Unix(7, 0))
		if got := h.Get("X-Shopify-Event-Id"); got != want {
			t.Errorf("with %q of its own: %q", own, got)
		}
	}
}
