package rig

// KeyUse says which idempotency keys requests have that run together.
type KeyUse string

// The ways to use keys.
const (
	DifferentKeys KeyUse = "different"
	SameKey       KeyUse = "same"
	NoKeys        KeyUse = "none"
)

// KeyUses are all ways to use keys. The first is the default.
var KeyUses = []KeyUse{DifferentKeys, SameKey, NoKeys}
