package dialled_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/dialled"
)

func TestADatabaseThatTheServiceDoesNotGetIsNotItsMainOne(t *testing.T) {
	const compose = `services:
  db: {image: postgres, environment: {POSTGRES_DB: shop}}
  api: {build: ., environment: {DB_HOST: db, DB_PORT: 5432, DB_NAME: shop}}`
	const own, forTests = "DB_HOST=localhost\nDB_PORT=5432\nDB_NAME=shop_dev\n", "TEST_URL=postgres://localhost/shop_test\n"
	for dotenv, want := range map[string]string{"": "shop", forTests: "shop", own: "shop_dev", own + forTests: ""} {
		if got := dialled.MainDatabase(directory(t, dotenv, compose).Logins("PostgreSQL"), "DATABASE_URL"); got != want {
			t.Errorf("with %q it is %q, want %q", dotenv, got, want)
		}
	}
}
