// Package reports (not for import) shows a finished run. It saves the files, and forwards to one folder for each format
// below internal: terminal, html, junit, sarif, markdown, annotations, metrics and gobench. All of them read
// internal/model, and decide nothing. So a report can be made again from the saved result alone.
//
// Conventions. The verdict comes first, then what broke and how to reproduce it, then the rest. A status is always a glyph
// and a word, never a colour alone. An unknown value is a dash, never a zero. The times of a counterexample count
// from the sending of its first attempt; the report says where in the run that was.
package reports
