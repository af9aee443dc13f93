package duty

import "testing"

func TestAnAmountOfOneIsFoundInEachFormatAndNotInsideAText(t *testing.T) {
	for body, want := range map[string]bool{
		`{"count": "1.00"}`:        true,
		"sku=a&count=1":            true,
		`{"count": 1.5}`:           false,
		`{"next": "/list?page=1"}`: false,
		"--b\r\nContent-Disposition: form-data; name=\"count\"\r\n\r\n1\r\n--b--\r\n": true,
	} {
		if got := SendsOne([]byte(body)); got != want {
			t.Errorf("%q: got %v", body, got)
		}
	}
}
