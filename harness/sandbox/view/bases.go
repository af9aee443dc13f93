package view

import (
	"context"
	"errors"
	"sync"
)

type basesKey struct{}

// WithBases returns a context in which each service has a base, and a function that removes them all.
func WithBases(ctx context.Context) (_ context.Context, remove func() error) {
	var bases sync.Map
	return context.WithValue(ctx, basesKey{}, &bases), func() (err error) {
		for _, b := range bases.Range {
			err = errors.Join(err, b.(*Base).remove(), b.(*Base).copy.Remove())
		}
		return err
	}
}

// BaseOf returns the base of a service; nil if the context has none.
func BaseOf(ctx context.Context, service string) *Base {
	bases, found := ctx.Value(basesKey{}).(*sync.Map)
	if !found {
		return nil
	}
	b, _ := bases.LoadOrStore(service, new(Base))
	return b.(*Base)
}

type resultsKey struct{}

// WithResults returns a context that names the folder to which the test writes its results.
func WithResults(ctx context.Context, folder string) context.Context {
	return context.WithValue(ctx, resultsKey{}, Resolved(folder))
}

// Results is that folder; "" for none.
func Results(ctx context.Context) string {
	folder, _ := ctx.Value(resultsKey{}).(string)
	return folder
}
