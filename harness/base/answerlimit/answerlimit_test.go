package answerlimit

import (
	"compress/gzip"
	"errors"
	"io"
	"strings"
	"testing"
)

func zipped(size int) string {
	var out strings.Builder
	zip := gzip.NewWriter(&out)
	_, _ = io.CopyN(zip, endless{}, int64(size))
	_ = zip.Close()
	return out.String()
}

type endless struct{}

func (endless) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

func TestAnAnswerIsReadWholeOrRefused(t *testing.T) {
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	for name, c := range map[string]struct {
		body string
		want error
	}{
		"at the limit":             {strings.Repeat("a", Bytes), nil},
		"past it":                  {strings.Repeat("a", Bytes+1), ErrTooLarge},
		"compressed, at the limit": {zipped(Bytes), nil},
		"compressed, past it":      {zipped(Bytes + 1), ErrTooLarge},
		"nested to the limit":      {nested(Levels), nil},
		"nested past it":           {" " + nested(Levels+1), errTooDeep},
		"wide":                     {"[" + strings.Repeat("{},", 2*Levels) + "1]", nil},
		"brackets in a string":     {`["\"` + nested(2*Levels) + `"]`, nil},
	} {
		if got, err := Read(strings.NewReader(c.body)); !errors.Is(err, c.want) || (string(got) == c.body) != (err == nil) {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
	}
	if _, err := Read(endless{}); !errors.Is(err, Err) {
		t.Errorf("an endless answer: %v", err)
	}
}
