package zoo

// Convicts is the name that the first release gave to ExplorationInvariant.
//
// Deprecated: use ExplorationInvariant.
func (v Variant) Convicts() string { return v.ExplorationInvariant() }
