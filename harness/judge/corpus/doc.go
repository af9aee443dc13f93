// Package corpus has only tests. They judge the saved facts of correct and broken services, without a server.
// `make corpus` renews those facts.
package corpus
