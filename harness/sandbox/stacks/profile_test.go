package stacks

import (
	"slices"
	"testing"
	"time"
)

func TestOnlyTheOneLineThatHasSlowedDownIsNamed(t *testing.T) {
	hash, write, wait := []Frame{{"app.py", 3}}, []Frame{{"app.py", 7}}, []Frame{{"app.py", 9}}
	profile := func(ofHash, ofWrite, ofWait time.Duration) Profile {
		p := Profile{}
		p.add(map[string][]Frame{"1": hash}, ofHash*time.Millisecond)
		p.add(map[string][]Frame{"1": write, "2": write}, ofWrite*time.Millisecond)
		p.add(map[string][]Frame{"3": wait}, ofWait*time.Millisecond)
		return p
	}
	usual := profile(900, 10, 0)
	for name, c := range map[string]struct {
		slowed Profile
		want   []Frame
	}{
		"beside a line that is always slow": {profile(950, 400, 0), write},
		"only by chance":                    {profile(900, 90, 0), nil},
		"two lines":                         {profile(900, 400, 380), nil},
		"no stacks":                         {Profile{}, nil},
	} {
		if got := c.slowed.Slower(usual); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
