package orderserver_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/target/orderserver"
)

func TestConfigurationIsCheckedAtTheStart(t *testing.T) {
	for name, cfg := range map[string]orderserver.Config{
		"no database": {},
		"isolation":   {DatabaseURL: "postgres://x", Isolation: "snapshot"},
		"address":     {DatabaseURL: "postgres://x:y:z"},
	} {
		if _, err := orderserver.New(t.Context(), cfg); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}
