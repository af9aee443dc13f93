package stages

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestAllEndpointsButTheMainOneAreUntested(t *testing.T) {
	const two = "endpoints: {alarm: {path: /alarms}, booking: {path: /bookings, method: PUT}}\n"
	for lines, want := range map[string]string{
		"request: {path: /alarms}": "",
		two:                        "booking (PUT /bookings)",
		two + "main: booking":      "alarm (POST /alarms)",
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte("version: 3\nstart: {command: [serve]}\n"+lines))
		if got := strings.Join(untestedEndpoints(parsed), ", "); err != nil || got != want {
			t.Errorf("%q: got %q and %v, want %q", lines, got, err, want)
		}
	}
}
