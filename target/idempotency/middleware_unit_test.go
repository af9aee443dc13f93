package idempotency_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

const noteSQL = `INSERT INTO effects (note) VALUES ($1)`

// note writes a row that the tests can count, and answers 201.
func note(ctx context.Context, tx idempotency.Tx, req *idempotency.Request) (idempotency.Response, error) {
	if _, err := tx.Exec(ctx, noteSQL, req.Key); err != nil {
		return idempotency.Response{}, err
	}
	return idempotency.JSON(http.StatusCreated, map[string]int{"n": 1})
}

func firstUser(context.Context, *http.Request) (idempotency.Identity, error) {
	id := int32(1)
	return idempotency.Identity{UserID: &id}, nil
}

func TestMissingPartsAndBrokenRoutesAreRefused(t *testing.T) {
	if _, err := idempotency.New(idempotency.Parts{}, idempotency.Options{Identify: firstUser}); err == nil {
		t.Error("New accepted missing parts")
	}
	parts := idempotency.Reference(nil, nil, 0)
	if _, err := idempotency.New(parts, idempotency.Options{}); err == nil {
		t.Error("New accepted a missing Identify")
	}
	mw, err := idempotency.New(parts, idempotency.Options{Identify: firstUser})
	if err != nil {
		t.Fatal(err)
	}
	for name, route := range map[string]idempotency.Route{
		"no endpoint": {Action: note},
		"no action":   {Endpoint: "POST /x"},
		"long TTL":    {Endpoint: "POST /x", Action: note, Tier: idempotency.FailClosed, TTL: idempotency.MaxTTL + 1},
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s: accepted", name)
				}
			}()
			mw.Handler(route)
		}()
	}
}
