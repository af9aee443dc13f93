package request

import (
	"mime"
	"regexp"
	"strings"
)

// mime/multipart does not say where a part stands, which a replacement needs.

var (
	firstDelimiter = regexp.MustCompile(`^(?:\r\n)?(--[^\r\n]{1,70})\r\n(?i:content-)`)
	disposition    = regexp.MustCompile(`(?im)^content-disposition:([^\r\n]*)`)
)

// delimiter is the line before each part, such as "--abc"; "" if the body is no multipart form.
func (r Request) delimiter() string {
	kind, params, _ := mime.ParseMediaType(r.ContentType) // the body may show it too
	if strings.HasPrefix(kind, "multipart/") && params["boundary"] != "" {
		return "--" + params["boundary"]
	}
	if m := firstDelimiter.FindStringSubmatch(r.Body); m != nil {
		return m[1]
	}
	return ""
}

// parts also reads a body that is cut off. A file of JSON gives its members, since browsers send a Blob as a file.
func parts(body, delimiter string) (fields []Field) {
	_, rest, _ := strings.Cut(body, delimiter)
	start := len(body) - len(rest)
	for part := range strings.SplitSeq(rest, "\r\n"+delimiter) {
		header, content, hasContent := strings.Cut(part, "\r\n\r\n")
		if hasContent && !strings.HasPrefix(header, "--") {
			f := Field{In: Body, Value: content, Raw: content, start: start + len(part) - len(content)}
			f.Name, f.Syntax = describePart(header)
			f.Key = f.Name
			fields = append(fields, opened(f, 0)...)
		}
		start += len(part) + len("\r\n") + len(delimiter)
	}
	return fields
}

func describePart(header string) (name string, syntax Syntax) {
	m := disposition.FindStringSubmatch(header)
	if m == nil {
		return "", Part
	}
	_, params, _ := mime.ParseMediaType(m[1]) // a part that cannot be read has no name
	if _, isFile := params["filename"]; isFile {
		return params["name"], File
	}
	return params["name"], Part
}
