package mysqlstore

import (
	"context"
	"testing"

	"github.com/idemstorm/idemstorm/harness/wire"
)

func TestTheDatabaseOfARecordedSuiteIsThatOfTheService(t *testing.T) {
	names := Names{One: true, Execute: func(context.Context, string) error { return nil }}
	for asked, want := range map[string]string{"shop_test": "shop", "shop": "shop", "mysql": "mysql", "": ""} {
		if got, err := names.Admit(t.Context(), wire.Login{Database: asked}, wire.Login{Database: "shop"}); got.Database != want || err != nil {
			t.Errorf("%q leads to %q, want %q: %v", asked, got.Database, want, err)
		}
	}
}
