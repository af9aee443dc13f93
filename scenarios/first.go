package scenarios

import "embed"

// first holds the built-in scenarios of the first release that send other requests today. Never update them.
//
//go:embed first/*.yaml
var first embed.FS

// OfFirstRelease returns a built-in scenario as the first release had it, for the commands in its reports. changed is false
// if the scenario has the same workload today.
func OfFirstRelease(name string) (s Scenario, changed bool) {
	data, err := first.ReadFile("first/" + name + ".yaml")
	if err == nil {
		s, err = Parse(name, data)
	}
	return s, err == nil
}
