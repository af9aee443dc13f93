package model

import "strings"

// SentRequest is a tested request as a page shows it.
type SentRequest struct {
	Whole      string
	Line, Body string
	Folded     bool // the body would push the findings down
}

// NewSentRequest takes the first line of a request, and its body after a line break.
func NewSentRequest(text string) SentRequest {
	const mostLines, mostBytes = 3, 300
	line, body, _ := strings.Cut(text, "\n")
	return SentRequest{text, line, body, strings.Count(body, "\n") >= mostLines || len(body) > mostBytes}
}
