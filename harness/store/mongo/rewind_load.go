package mongostore

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Reload implements store.Reloader. It rewinds to a checkpoint that has the documents of the state.
func (s *Store) Reload(ctx context.Context, first, next store.State) error {
	if s.server == nil {
		return store.ErrCannotRewind
	}
	if !haveSameSchema(first, next) {
		return store.ErrOtherSchema
	}
	c, err := s.emptyCheckpoint()
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	present, err := c.server.findCollections(ctx)
	if err != nil {
		return err
	}
	for _, namespace := range next.Names(definitionOf) {
		c.saved[namespace] = documents{}
		for _, e := range next.Entries(documentsOf + namespace) {
			c.saved[namespace][e.Key] = bson.Raw(e.Value)
		}
		if _, exists := present[namespace]; exists || len(c.saved[namespace]) == 0 {
			continue
		}
		if err := restoreCollection(ctx, c.server.client, next, namespace); err != nil {
			return err
		}
	}
	_, err = c.Rewind(ctx)
	return err
}

func haveSameSchema(a, b store.State) bool {
	differs := func(namespace string) bool { return rulesOf(a, namespace) != rulesOf(b, namespace) }
	return a.Text(ofTheTests) == b.Text(ofTheTests) && !slices.ContainsFunc(slices.Concat(a.Names(definitionOf), b.Names(definitionOf)), differs)
}

// rulesOf is the definition of a collection; "" for one that its first document would create.
func rulesOf(state store.State, namespace string) string {
	text := state.Text(definitionOf + namespace)
	var d definition
	if bson.Unmarshal([]byte(text), &d) == nil && len(d.Options) == 0 && len(d.Indexes) <= 1 {
		return ""
	}
	return text
}
