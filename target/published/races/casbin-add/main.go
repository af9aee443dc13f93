// Command casbin-add grants permissions with casbin, which keeps its rules in PostgreSQL through gorm-adapter.
package main

import (
	"log"
	"net/http"
	"os"

	"github.com/casbin/casbin/v2"
	"github.com/casbin/casbin/v2/model"
	gormadapter "github.com/casbin/gorm-adapter/v3"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

const rules = `
[request_definition]
r = sub, obj
[policy_definition]
p = sub, obj
[policy_effect]
e = some(where (p.eft == allow))
[matchers]
m = r.sub == p.sub && r.obj == p.obj`

func main() {
	db, err := gorm.Open(postgres.Open(os.Getenv("DATABASE_URL")), &gorm.Config{})
	if err != nil {
		log.Fatal(err)
	}
	gormadapter.TurnOffAutoMigrate(db)
	http.HandleFunc("POST /grants", func(w http.ResponseWriter, r *http.Request) {
		if err := grant(db, r.Header.Get("Idempotency-Key")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

// grant loads all rules and adds one, unless it is there.
func grant(db *gorm.DB, user string) error {
	adapter, err := gormadapter.NewAdapterByDB(db)
	if err != nil {
		return err
	}
	m, err := model.NewModelFromString(rules)
	if err != nil {
		return err
	}
	enforcer, err := casbin.NewEnforcer(m, adapter)
	if err != nil {
		return err
	}
	_, err = enforcer.AddPolicy(user, "orders")
	return err
}
