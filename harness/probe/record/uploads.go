package record

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"image"
	"image/jpeg"
	"image/png"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// A test sends a request hundreds of times, which would take minutes with a photo of 10 MB. So a large upload is tested
// with a small file of the same type. The first replay must then do all that the recorded request did.

const smallFile = 16 << 10

func (r Request) isTooLarge() bool {
	return len(r.Body) > largestRequest || len(r.withSmallFiles().Body) > largestBody
}

// withSmallFiles replaces the files of a large request: parts of a form, texts in base64, or a binary body.
func (r Request) withSmallFiles() Request {
	if len(r.Body) <= largestBody {
		return r
	}
	if r.read().Format() == request.Opaque && !utf8.Valid(r.Body) {
		r.Body = smallLike(r.Body)
		return r
	}
	r.Body = []byte(r.read().Map(func(f request.Field) string {
		if len(f.Value) <= 2*smallFile {
			return f.Value
		}
		if f.Syntax == request.File {
			return string(smallLike([]byte(f.Value)))
		}
		start := strings.Index(f.Value, ",") + 1 // after data:image/png;base64,
		file, err := base64.StdEncoding.DecodeString(f.Value[start:])
		if err != nil {
			return f.Value
		}
		return f.Value[:start] + base64.StdEncoding.EncodeToString(smallLike(file))
	}).Body)
	return r
}

// smallLike is a blank picture for a JPEG or a PNG, and otherwise the first lines of the file.
func smallLike(file []byte) []byte {
	var small bytes.Buffer // writing to it never fails
	blank := image.NewGray(image.Rect(0, 0, 640, 640))
	switch http.DetectContentType(file) {
	case "image/jpeg":
		_ = jpeg.Encode(&small, blank, nil)
	case "image/png":
		_ = png.Encode(&small, blank)
	default:
		head := file[:min(len(file), smallFile)]
		small.Write(head[:cmp.Or(bytes.LastIndexByte(head, '\n')+1, len(head))])
	}
	return small.Bytes()
}

// shrinkUploads gives the kept requests their small files, and returns a note for each.
func shrinkUploads(kept []*Kept) (notes []string) {
	for _, k := range kept {
		if len(k.Body) > largestBody {
			k.Request, k.Shrunk = k.withSmallFiles(), true
			notes = append(notes, k.Name+" is tested with a small file in place of its upload.")
		}
	}
	return notes
}
