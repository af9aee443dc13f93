// Mixtures is an order service that follows ADR-0138. Its habits, its names and its one mistake come from the JSON in
// MIXTURE. The tests beside it draw those from a seed.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
)

// Mixture is one version of the service.
type Mixture struct {
	KeyInRows   bool
	IDInAnswers bool
	UUIDs       bool   // ids are no numbers
	Reference   bool   // each body has a text of its own
	ClaimInside bool   // the transaction of the work claims the key
	AuditKind   string // text, number or enum

	TokensLast string // such as 3s: users log in, and their sessions are rows. With "" a header names them

	Routes []Route
	Names  map[string]string // of tables and columns, by their roles

	Mistake string // "" for none
	At      string // the role of its route
}

// Route is a protected endpoint.
type Route struct {
	Role, Name string // the role is order, deposit, billing or cancel
	FailsOpen  bool
}

// Pattern is the path, with a placeholder for the order that is cancelled.
func (r Route) Pattern() string {
	if r.Role == "cancel" {
		return "/" + r.Name + "/{order}"
	}
	return "/" + r.Name
}

// fill replaces each role such as ${orders} by its name.
func (m Mixture) fill(text string) string {
	return os.Expand(text, func(role string) string {
		if name, found := m.Names[role]; found {
			return name
		}
		return "$" + role
	})
}

type service struct {
	Mixture
	pool, keys *pgxpool.Pool
}

func main() {
	s := new(service)
	if err := json.Unmarshal([]byte(os.Getenv("MIXTURE")), &s.Mixture); err != nil {
		log.Fatal("MIXTURE: ", err)
	}
	if s.pool = open("DATABASE_URL"); s.ClaimInside {
		s.keys = s.pool
	} else {
		s.keys = open("KEYS_URL")
	}
	for _, route := range s.Routes {
		http.HandleFunc("POST "+route.Pattern(), func(w http.ResponseWriter, r *http.Request) {
			reply(w, s.asUser(r, func() answer { return s.handle(route, r) }))
		})
	}
	http.HandleFunc("POST /login", func(w http.ResponseWriter, r *http.Request) { reply(w, s.logIn(r)) })
	http.HandleFunc("GET /balance", func(w http.ResponseWriter, r *http.Request) {
		reply(w, s.asUser(r, func() answer { return s.balance(r) }))
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func reply(w http.ResponseWriter, a answer) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(a.status)
	_ = json.NewEncoder(w).Encode(a.body) // the client may have given up
}

func open(variable string) *pgxpool.Pool {
	config, err := pgxpool.ParseConfig(cmp.Or(os.Getenv(variable), os.Getenv("DATABASE_URL")))
	if err != nil {
		log.Fatal(variable, ": ", err)
	}
	config.MaxConns = 8
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	if err != nil {
		log.Fatal(variable, ": ", err)
	}
	return pool
}
