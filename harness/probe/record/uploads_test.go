package record

import (
	"bytes"
	"encoding/base64"
	"image/jpeg"
	"strings"
	"testing"
)

func TestALargeUploadIsTestedWithASmallFileOfItsType(t *testing.T) {
	photo := "\xff\xd8\xff" + strings.Repeat("\x80", largestBody)
	small := string(smallLike([]byte(photo)))
	if _, err := jpeg.Decode(strings.NewReader(small)); err != nil {
		t.Fatal(err)
	}
	for name, wrap := range map[string]func(string) string{
		"a body": func(file string) string { return file },
		"a part": func(file string) string {
			return "--b\r\nContent-Disposition: form-data; name=a; filename=a.jpg\r\n\r\n" + file + "\r\n--b--"
		},
		"a data URL": func(file string) string {
			return `{"a": "data:image/jpeg;base64,` + base64.StdEncoding.EncodeToString([]byte(file)) + `"}`
		},
	} {
		k := &Kept{Request: Request{Body: []byte(wrap(photo))}}
		notes := shrinkUploads([]*Kept{k})
		if len(notes) != 1 || string(k.Body) != wrap(small) {
			t.Errorf("%s has %d bytes, with the notes %q", name, len(k.Body), notes)
		}
	}
	if !(Request{Body: bytes.Repeat([]byte("<a/>"), largestBody)}).isTooLarge() {
		t.Error("a large document is taken for a file")
	}
}
