package unnamed

import (
	"strings"
	"testing"
)

func TestAProfileForOneProgramIsOfferedBeforeTheSettingForAll(t *testing.T) {
	for _, c := range []struct {
		program     string
		inContainer bool
		first       string
	}{
		{"/opt/my tools/idemstorm", false, `profile idemstorm "/opt/my tools/idemstorm" flags=(unconfined) { userns, }' | sudo tee`},
		{"/opt/it's/idemstorm", false, "profile that idemstorm help connections shows"},
		{"/opt/*/idemstorm", false, "profile that idemstorm help connections shows"},
		{"/usr/bin/idemstorm", true, "on the host"},
	} {
		advice, command := howToPassAppArmor(c.program, c.inContainer)
		if before, _, found := strings.Cut(advice, "sudo sysctl"); !found || !strings.Contains(before, c.first) {
			t.Errorf("%s: %s", c.program, advice)
		}
		if !strings.Contains(advice, command) || strings.Contains(advice, "sudo tee") != (command != "") {
			t.Errorf("%s: the command of %q is %q", c.program, advice, command)
		}
	}
}
