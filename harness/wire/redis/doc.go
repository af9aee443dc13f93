// Package rediswire follows connections of the Redis protocol, versions 2 and 3, as Redis and Valkey speak it. A Controller sees each command before
// the server does, may hold it, and decides what happens to it. It learns the reply before the client does.
//
// One command is one step. The commands between MULTI and EXEC only wait in the server, so they pass, and EXEC is the step. A pipeline is several
// steps. Without a controller, or with a Passive one, pipelines pass as fast as they come.
//
// A connection that subscribes, monitors, replicates or turns replies off is not followed any more: its bytes pass.
package rediswire
