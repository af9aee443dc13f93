package result

import (
	"slices"
	"strings"
)

// This file reads what earlier releases have saved only as a sentence. The loaders of saved files call it.

// SavedQuestions gives each line of a saved list "open" its question. Earlier releases saved only some of the questions,
// in another order, and added counts to the lines. raised are the questions that the saved facts show now.
func SavedQuestions(lines []string, saved []Question, raised ...Question) (all []Question) {
	known := slices.Concat(saved, raised)
	for _, line := range lines {
		q := Question{Kind: Unfinished, Text: line}
		if at := slices.IndexFunc(known, func(q Question) bool { return isLineOf(q, line) }); at >= 0 {
			q = known[at]
		}
		all = AddQuestions(all, q)
	}
	return AddQuestions(all, saved...)
}

// isLineOf reports whether a line is the text of a question, alone or before its answers or a count.
func isLineOf(q Question, line string) bool {
	rest, found := strings.CutPrefix(line, q.Text)
	return found && (rest == "" || strings.HasPrefix(rest, " (") || len(q.Fixes) > 0 && strings.HasPrefix(rest, " If "))
}

// SavedAsSkipped reports whether the saved reason of a stage that did not run says that the user has left it out.
func SavedAsSkipped(notRun string) bool { return notRun == "left out by --only or --skip" }

// SavedAsTooRedacted reports whether the saved damage of a run says that its files do not lead to its verdict.
func SavedAsTooRedacted(damage []string) bool {
	return slices.Contains(damage, "the verdict depends on a value that was redacted, so it cannot be reached again from these files")
}

// SavedSuspicion gives a line of a saved list "suspected" its type. In earlier releases, it began with its check.
func SavedSuspicion(line string, saved []Suspicion) Suspicion {
	if at := slices.IndexFunc(saved, func(s Suspicion) bool { return s.Text == line }); at >= 0 {
		return saved[at]
	}
	if strings.HasPrefix(line, "contract.replay") {
		return RefusedRetry(line)
	}
	check, _, _ := strings.Cut(line, ": ")
	return Suspicion{Text: line, Checks: []string{check}}
}
