// Package measure finds out how a service behaves without a race or a fault: how late its work comes, what its timers
// change, which sleeps can be shortened, and whether a quota is full.
//
// Each measurement is a function of an operation.Runner, and keeps no state. For example, FindLateWork sees a mail 2 s
// after its answer, and returns the wait of 3.3 s that goes into the calibration.
package measure
