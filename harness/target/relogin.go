package target

import "sync/atomic"

// Relogin is the recorded log-in of a request that is sent with its recorded token. It is sent only when that has expired.
type Relogin struct {
	Target Target                    // has the log-in as its setup
	Saved  map[int]map[string]string // what each of those requests has given in the recording

	worked, expired atomic.Bool
}

// WithRelogin is for the harness itself. r may be nil.
func WithRelogin(t Target, r *Relogin) Target {
	t.relogin = r
	return t
}

// ReloginOf returns nil unless WithRelogin has set one.
func ReloginOf(t Target) *Relogin { return t.relogin }

// NoteSuccess says that the service has taken the token. r may be nil.
func (r *Relogin) NoteSuccess() {
	if r != nil {
		r.worked.Store(true)
	}
}

// HasWorked is false for a token that only the recorded process has known, and for nil.
func (r *Relogin) HasWorked() bool { return r != nil && r.worked.Load() }

// NoteExpiry says that the recorded token was replaced. r may be nil.
func (r *Relogin) NoteExpiry() {
	if r != nil {
		r.expired.Store(true)
	}
}

// HasExpired reports whether each operation must now log in first. It is false for nil.
func (r *Relogin) HasExpired() bool { return r != nil && r.expired.Load() }
