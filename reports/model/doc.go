// Package model is a result as all formats show it: its findings in their order, with their titles, causes and questions.
//
// Statuses and exit codes come from the judge. Keys, bodies and rows come from servers and clients under test and may
// hold anything, so each view escapes them first.
package model
