// Package terminal writes results as text of a fixed width. The text is complete without colour, so JUnit, SARIF and
// Markdown quote it.
package terminal
