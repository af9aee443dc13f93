package target

import "testing"

func TestTheNameOfAPlaceMayHaveSpaces(t *testing.T) {
	for line, valid := range map[string]bool{
		"not_compared: [Page Views]":             true,
		"once: [Order Items.Unit Price]":         true,
		"not_compared: [POST /mails at SMS_URL]": true,
		`not_compared: [" "]`:                    false,
		`once: ["orders\nitems"]`:                false,
	} {
		if _, err := Parse("t.yaml", []byte(goodTarget+line)); (err == nil) != valid {
			t.Errorf("%s: %v", line, err)
		}
	}
}
