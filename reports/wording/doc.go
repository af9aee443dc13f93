// Package wording writes numbers, durations, lists and statements for people. It knows no format.
package wording
