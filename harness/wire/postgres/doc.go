// Package pgwire follows connections of version 3 of PostgreSQL's protocol. It knows
// neither the server under test nor the contract.
//
// It knows each step: what a client sends up to and including Sync, or one simple
// Query. A Controller sees every step before the database does, may hold it, and
// decides what happens to it. It learns how the step ended before the client does.
//
// A followed step reaches the database in one piece, once its last message has
// arrived. Apart from that the proxy changes only what it is told to change.
package pgwire
