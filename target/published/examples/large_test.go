//go:build large

package examples_test

func init() { everyCommand = true }
