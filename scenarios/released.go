package scenarios

import "embed"

// released holds the built-in scenarios of earlier releases that send other requests today. Never update them.
//
//go:embed first/*.yaml second/*.yaml
var released embed.FS

// OfReleases returns a built-in scenario as earlier releases had it, the latest first, for the commands in their
// reports. It returns none if the scenario has the same workload today.
func OfReleases(name string) (earlier []Scenario) {
	for _, release := range []string{"second", "first"} {
		data, err := released.ReadFile(release + "/" + name + ".yaml")
		if err != nil {
			continue
		}
		if s, err := Parse(name, data); err == nil {
			earlier = append(earlier, s)
		}
	}
	return earlier
}
