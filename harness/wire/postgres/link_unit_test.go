package pgwire_test

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
)

func TestValidateRefusesImpossibleLinks(t *testing.T) {
	for name, link := range map[string]wire.Link{
		"unknown state":   {State: 9},
		"negative delay":  {Up: wire.Lane{Delay: -1}},
		"negative jitter": {Down: wire.Lane{Jitter: -1}},
		"no speed":        {Down: wire.Lane{Bandwidth: -1}},
		"half a flap":     {Flap: wire.Flap{Bad: time.Second}},
	} {
		if link.Validate() == nil {
			t.Errorf("%s: accepted %+v", name, link)
		}
	}
	if err := (wire.Link{}).Validate(); err != nil {
		t.Error(err)
	}
}
