//go:build live

package main

import "github.com/rogpeppe/go-internal/testscript"

// fits checks a file against a schema in a script: fits SCHEMA FILE
func fits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: fits SCHEMA FILE")
	}
	fit(ts.Fatalf, args[0], ts.MkAbs(args[1]))
}

// fitsRun checks all files of a run directory: fits-run DIR
func fitsRun(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: fits-run DIR")
	}
	fitRun(ts.Fatalf, ts.MkAbs(args[0]))
}
