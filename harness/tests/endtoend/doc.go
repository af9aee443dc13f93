// Package endtoend tests the engine through the built program, as a user runs it. It checks what only a whole process
// can show: the sealed network, the view of the user's files, copies of data, repairs of a first request, secrets in
// results, damaged results, and what a signal or a kill leaves behind.
//
// The tests of commands, flags and exit codes are in cmd/idemstorm.
package endtoend
