package target

import (
	"cmp"
	"mime"
	"mime/multipart"
	"net/textproto"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// formPart is an entry of form or files.
type formPart struct {
	name, value    string
	number         int // among the entries of its name
	filename, kind string
}

// describedName is the name of such an entry: photo, photo;2, or photo;2;filename=cat.png;type=image/png.
var describedName = regexp.MustCompile(`(?s)^(.*?)(?:;(\d+))?(?:;filename=(.*?))?(?:;type=(.*))?$`)

// formParts sorts them by name and number.
func formParts(entries map[string]string) (parts []formPart) {
	for name, value := range entries {
		m := describedName.FindStringSubmatch(name) // every text matches
		number, _ := strconv.Atoi(m[2])             // the first has none
		parts = append(parts, formPart{name: m[1], value: value, number: number, filename: m[3], kind: m[4]})
	}
	slices.SortFunc(parts, func(a, b formPart) int {
		return cmp.Or(cmp.Compare(a.name, b.name), a.number-b.number, cmp.Compare(a.filename, b.filename), cmp.Compare(a.kind, b.kind))
	})
	return parts
}

func (p formPart) header() textproto.MIMEHeader {
	disposition := multipart.FileContentDisposition(p.name, p.filename)
	h := textproto.MIMEHeader{"Content-Disposition": {strings.TrimSuffix(disposition, `; filename=""`)}}
	if p.kind != "" {
		h.Set("Content-Type", p.kind)
	}
	return h
}

// TypeOfUpload is the type with which a file is sent, unless its entry names one.
func TypeOfUpload(file string) string {
	return cmp.Or(mime.TypeByExtension(filepath.Ext(file)), "application/octet-stream")
}
