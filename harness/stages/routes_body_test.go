package stages

import "testing"

func TestAMultipartFormIsShownAsItsFields(t *testing.T) {
	const form = "--b\r\nContent-Disposition: form-data; name=\"title\"\r\n\r\nMy\r\nnote\r\n" +
		"--b\r\nContent-Disposition: form-data; name=\"photo\"; filename=\"a.png\"\r\n\r\nxyz\r\n--b--\r\n"
	for body, want := range map[string]string{form: "title: My note\nphoto: (a file)", `{"a": 1}`: `{"a": 1}`} {
		if got := withPartsAsFields(body); got != want {
			t.Errorf("%q", got)
		}
	}
}
