// Command casbin-save replaces the rules of casbin, which keeps them in PostgreSQL through gorm-adapter.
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
	http.HandleFunc("DELETE /grants", func(w http.ResponseWriter, _ *http.Request) {
		err := db.Transaction(func(tx *gorm.DB) error {
			if err := tx.Exec("DELETE FROM casbin_rule").Error; err != nil {
				return err
			}
			return tx.Exec("INSERT INTO casbin_rule (ptype, v0, v1, v2, v3, v4, v5) VALUES ('p', 'root', 'orders', '', '', '', '')").Error
		})
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

// grant loads all rules, adds one in memory, and saves all.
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
	enforcer.EnableAutoSave(false)
	if _, err := enforcer.AddPolicy(user, "orders"); err != nil {
		return err
	}
	return enforcer.SavePolicy()
}
