package draft

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
)

// Mark begins the last line of a target file that a curl line has written, and that has never passed the check.
// A digest of the lines above follows, so an edited file is never replaced.
const Mark = "# This file has not worked yet. Until you edit it, another curl line replaces it. "

func draftLine(text []byte) []byte {
	return fmt.Appendf(nil, "%s%.4x\n", Mark, sha256.Sum256(text))
}

// cutDraft returns a file without its mark, and whether it is as it was marked.
func cutDraft(text []byte) (_ []byte, unedited bool) {
	before, after, marked := bytes.Cut(text, []byte(Mark))
	if !marked {
		return text, false
	}
	_, rest, _ := bytes.Cut(after, []byte("\n"))
	return append(bytes.Clone(before), rest...), bytes.Equal(text[len(before):], draftLine(before))
}

// SetMark adds the mark to a file, or removes it.
func SetMark(file string, isDraft bool) error {
	before, err := specfile.Read(file)
	if err != nil {
		return nil // a file that has gone needs no mark
	}
	text, _ := cutDraft(before)
	if isDraft {
		text = append(bytes.Clone(text), draftLine(text)...)
	}
	if bytes.Equal(text, before) {
		return nil
	}
	return atomicfile.Write(file, func(w io.Writer) error { _, err := w.Write(text); return err })
}
