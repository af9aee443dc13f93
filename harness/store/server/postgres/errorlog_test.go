package postgres

import "testing"

// A log arrives in pieces that may end anywhere.
func TestLinesInPiecesCountOnce(t *testing.T) {
	const text = "2026-01-02 03:04:05.678 UTC [12] 53300 client backend FATAL:  sorry\n" +
		"2026-01-02 03:04:05.678 UTC [13] 53300  FATAL:  so early that it has no name\n" +
		"2026-01-02 03:04:05.678 UTC [14] 53300 autovacuum worker ERROR:  not a client\n" +
		"2026-01-02 03:04:05.678 UTC [15] 53300 client backend STATEMENT:  SELECT '[1] 53300 client backend ERROR: '\n"
	for piece := 1; piece < len(text); piece++ {
		l := newErrorLog(nil)
		for at := 0; at < len(text); at += piece {
			_, _ = l.Write([]byte(text[at:min(len(text), at+piece)]))
		}
		if got := l.count("53300"); got != 2 {
			t.Fatalf("in pieces of %d bytes: %d, want 2", piece, got)
		}
	}
}
