package atomicfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// ErrNewer is wrapped by the error about a file that a newer program has written.
var ErrNewer = errors.New("use a newer idemstorm")

// Refuse returns an error if the member "schema" of a JSON file is higher than newest. Call it before decoding the rest, which may have other types in
// a newer file. It accepts files without a version and files that are not JSON: the caller's decoder must check those.
func Refuse(path string, data []byte, newest int) error {
	// In every file that this project writes the version is the first member. The file may be large, so nothing else is decoded then.
	tokens := json.NewDecoder(bytes.NewReader(data))
	var head [3]json.Token
	for i := range head {
		head[i], _ = tokens.Token()
	}
	if version, ok := head[2].(float64); ok && head[1] == "schema" {
		return RefuseVersion(path, int(version), newest)
	}
	var members struct {
		Schema int `json:"schema"`
	}
	_ = json.Unmarshal(data, &members)
	return RefuseVersion(path, members.Schema, newest)
}

// RefuseVersion is Refuse for a version that is known.
func RefuseVersion(path string, version, newest int) error {
	if version > newest {
		return fmt.Errorf("read %s: schema version %d is newer than this program reads (%d); %w", path, version, newest, ErrNewer)
	}
	return nil
}
