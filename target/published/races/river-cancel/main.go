// Command river-cancel inserts and cancels jobs of river, a queue in PostgreSQL. "river-cancel migrate" creates its tables.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"strconv"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
	"github.com/riverqueue/river/rivertype"
)

type mail struct {
	Key string `json:"key"`
}

func (mail) Kind() string { return "mail" }

func main() {
	ctx := context.Background()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	if len(os.Args) > 1 {
		migrator, err := rivermigrate.New(riverpgxv5.New(db), nil)
		if err == nil {
			_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
		}
		if err != nil {
			log.Fatal(err)
		}
		return
	}
	client, err := river.NewClient(riverpgxv5.New(db), &river.Config{})
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /jobs", func(w http.ResponseWriter, r *http.Request) {
		var args mail
		err := json.NewDecoder(r.Body).Decode(&args)
		if err == nil {
			var inserted *rivertype.JobInsertResult
			if inserted, err = client.Insert(r.Context(), args, nil); err == nil {
				err = json.NewEncoder(w).Encode(map[string]int64{"id": inserted.Job.ID})
			}
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("POST /jobs/{id}/cancel", func(w http.ResponseWriter, r *http.Request) {
		id, err := strconv.ParseInt(r.PathValue("id"), 10, 64)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		job, err := client.JobCancel(r.Context(), id)
		switch {
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		case job.State != rivertype.JobStateCancelled:
			http.Error(w, "too late to cancel: the job is "+string(job.State), http.StatusUnprocessableEntity)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
