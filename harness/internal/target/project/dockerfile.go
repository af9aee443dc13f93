package project

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/idemstorm/idemstorm/harness/internal/target/variables"
)

var (
	continued   = regexp.MustCompile(`\\[ \t]*\r?\n`)
	instruction = regexp.MustCompile(`(?im)^[ \t]*(FROM|CMD|ENTRYPOINT)[ \t]+(.*\S)`)
)

// imageCommand is the command that the stage of a build states itself; none if that is not known.
func imageCommand(build *types.BuildConfig) []string {
	file := cmp.Or(build.Dockerfile, "Dockerfile")
	if !filepath.IsAbs(file) {
		file = filepath.Join(build.Context, file)
	}
	text, _ := variables.ReadText(file) // without it, the user is asked for the command
	stated, isWanted := map[string][]string{}, false
	for _, m := range instruction.FindAllStringSubmatch(continued.ReplaceAllString(text, " "), -1) {
		name, words := strings.ToUpper(m[1]), strings.Fields(m[2])
		if name == "FROM" && isWanted {
			break
		} else if name == "FROM" {
			stated, isWanted = map[string][]string{}, strings.EqualFold(words[len(words)-1], build.Target)
			continue
		}
		var command []string
		if json.Unmarshal([]byte(m[2]), &command) != nil {
			command = commandOf(m[2])
		}
		stated[name] = command
	}
	return slices.Concat(stated["ENTRYPOINT"], stated["CMD"])
}
