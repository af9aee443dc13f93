// Package live has only tests. They run the probes on real servers, with the bundled order server and the services in
// testdata. A rule that needs no server is tested in package quick.
package live
