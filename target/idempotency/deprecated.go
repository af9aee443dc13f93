package idempotency

// ErrScopeGone is the name that the first release gave to ErrUserDeleted.
//
// Deprecated: use ErrUserDeleted.
var ErrScopeGone = ErrUserDeleted
