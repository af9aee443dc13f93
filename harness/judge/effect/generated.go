package effect

import (
	"maps"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// GeneratedIn compares the fresh controls whose requests differ at most in their keys, so it needs no further request.
// The result names its places as PlaceName does.
func GeneratedIn(controls []Window) delta.Generated {
	generated, earlier := delta.Generated{}, map[string]delta.Run{}
	for _, w := range controls {
		if w.Kind != Fresh {
			continue
		}
		request, run := strings.ReplaceAll(w.Request, w.Key, ""), delta.Run{}
		for _, c := range w.Changes {
			for _, d := range delta.Of(c.Old, c.New) {
				place := PlaceName(c, d.Path)
				run[place] = append(run[place], d.New)
			}
		}
		if earlier[request] != nil {
			maps.Copy(generated, delta.Compare(earlier[request], run))
		}
		earlier[request] = run
	}
	return generated
}

// PlaceName names a value of a change, such as "products.details.stock".
func PlaceName(c Change, at delta.Path) string { return c.TableName() + "." + at.String() }
