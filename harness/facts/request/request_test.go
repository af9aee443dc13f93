package request

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const upload = "--b\r\nContent-Disposition: form-data; name=\"count\"\r\n\r\n1\r\n" +
	"--b\r\ncontent-disposition: form-data; name=\"photo\"; filename=\"a.png\"\r\nContent-Type: image/png\r\n\r\nPNG\r\n" +
	"--b\r\nContent-Disposition: form-data; name=\"0\"\r\n\r\n[{\"id\":7}]\r\n--b--\r\n"

var examples = map[Request]string{
	{Path: "/carts/a%20b/?coupon=A+B&flag&n=1&n=2"}:             "1=carts|2=a b|coupon=A B|n=1|n=2",
	{Body: ` {"items":[{"n":2}, true],"no":null,"to":"a\"b"} `}: `items.0.n=2|items.1=true|to=a"b`,
	{Body: `{"next":"/list?page=1"}`}:                           "next=/list?page=1",
	{Body: `{"a":"{\"b\":\"[1,2]\",\"c\":3}","d":4}`}:           "a.b.0=1|a.b.1=2|a.c=3|d=4",
	{Body: "{\"id\":1}\n{\"id\":2}\n"}:                          "0.id=1|1.id=2",
	{Body: "a%5Bb%5D=100%&payload=%7B%22id%22%3A7%7D&empty="}:   "a[b]=100%|payload.id=7|empty=",
	{Body: upload}: "count=1|photo=PNG|0.0.id=7",
	{Body: upload, ContentType: "multipart/mixed; boundary=b"}:      "count=1|photo=PNG|0.0.id=7",
	{Body: `{"a":1}`, ContentType: "text/plain"}:                    "a=1",
	{Body: "a=1", ContentType: "text/plain"}:                        "",
	{Body: `<order count="1"/>`}:                                    "",
	{Body: strings.Repeat("[", 99) + "1" + strings.Repeat("]", 99)}: "",
}

func listed(r Request) (list []string) {
	for _, f := range r.Fields() {
		list = append(list, f.Name+"="+f.Value)
	}
	return list
}

func TestEachFormatGivesItsFields(t *testing.T) {
	for r, want := range examples {
		if got := strings.Join(listed(r), "|"); got != want {
			t.Errorf("%q has %s, want %s", r, got, want)
		}
	}
}

func TestWithChangesOneFieldAndNoOther(t *testing.T) {
	for r := range examples {
		for i, f := range r.Fields() {
			for _, value := range []string{"12", `a "b" & c=/?ü\`} {
				want := listed(r)
				want[i] = f.Name + "=" + value
				if got := listed(r.With(f, value)); !slices.Equal(got, want) {
					t.Errorf("%q: got %q, want %q", r, got, want)
				}
			}
		}
	}
}

func TestMapKeepsTheSpellingAroundTheValues(t *testing.T) {
	r := Request{Path: "/1?a=2", Body: `{ "a":"{\"b\":\"[1, 2]\",\"c\":3}" , "d":"4.50"}`}
	got := r.Map(func(f Field) string {
		whole, fraction, _ := f.Number()
		return fmt.Sprint(whole*10, fraction)
	})
	if want := (Request{Path: "/10?a=20", Body: `{ "a":"{\"b\":\"[10, 20]\",\"c\":30}" , "d":"40.50"}`}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAFieldFindsItsPlaceInAnotherRequest(t *testing.T) {
	count := BodyFields(`{"count":1}`)[0]
	for body, want := range map[string]string{"key=long&count=3": "key=long&count=9", "key=1": "key=1"} {
		if got := (Request{Body: body}).With(count, "9").Body; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzFieldsStandAtTheirOffsets(f *testing.F) {
	for r := range examples {
		f.Add(r.Body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		for _, field := range BodyFields(body) {
			if at, ok := field.Offset(); ok && !strings.HasPrefix(body[at:], field.Raw) {
				t.Errorf("%q is not at %d", field.Raw, at)
			}
		}
		Request{Body: body}.Map(func(Field) string { return "x" })
	})
}
