package service

import (
	"regexp"
	"slices"
	"strings"
)

// A service may log each statement that it sends. This file keeps those that have succeeded out of a finding.

var (
	statementText = regexp.MustCompile(
		`(?i)\b(select\s.*\sfrom\s|insert\s+into\s|update\s+\S+\s+set\s|delete\s+from\s)|(?-i:\b(SELECT|BEGIN|COMMIT|ROLLBACK|SAVEPOINT|START TRANSACTION)\b)`)
	errorMember = regexp.MustCompile(`(?i)[,{]\s*"(err|error|exception)"\s*:\s*["{]|\s(err|error)="`)
	firstValue  = regexp.MustCompile(`[$?'\d]`)
	notLetters  = regexp.MustCompile(`\\[nt]|[^a-z]`)
)

// reportsFailure ignores the words of a quoted statement, such as the column last_error.
func reportsFailure(line string) bool {
	if at := statementText.FindStringIndex(line); at != nil {
		return errorLine.MatchString(line[:at[0]]) || errorMember.MatchString(line)
	}
	return errorLine.MatchString(line) && !traceLine.MatchString(line)
}

// quotesAny compares the beginnings of statements, since a log may change their quotes and fill in their values.
func quotesAny(line string, statements []string) bool {
	const longest = 60
	letters := func(text string) string { return notLetters.ReplaceAllString(strings.ToLower(text), "") }
	return slices.ContainsFunc(statements, func(sql string) bool {
		head := letters(firstValue.Split(sql, 2)[0])
		return head != "" && strings.Contains(letters(line), head[:min(len(head), longest)])
	})
}

// withoutOtherStatements drops the lines that only list a statement which is not known to have failed. An indented line
// is a part of the error above it.
func withoutOtherStatements(lines, failed []string) []string {
	return slices.DeleteFunc(lines, func(line string) bool {
		isOfError := reportsFailure(line) || traceLine.MatchString(line) && len(failed) == 0
		return statementText.MatchString(line) && !isOfError && !quotesAny(line, failed)
	})
}

// aroundFailed finds the last lines that have an error and a statement that has failed; nil if there are none.
func aroundFailed(lines, failed []string) []string {
	quotes := func(line string) bool { return quotesAny(line, failed) }
	for at, line := range slices.Backward(lines) {
		shown := lines[at:min(len(lines), at+shownLines)]
		if !reportsFailure(line) {
			continue
		}
		if slices.ContainsFunc(shown, quotes) {
			return shown
		}
		if at > 0 && quotes(lines[at-1]) {
			return lines[at-1 : min(len(lines), at-1+shownLines)]
		}
	}
	return nil
}
