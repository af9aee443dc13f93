// Package quick has only tests. They run the probes, the stages and the reports on a shop that keeps its rows in
// store/memory, so they need no server.
package quick
