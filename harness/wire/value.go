package wire

// Value is one column of a row, as people write it: 100, false, pending, NULL.
type Value struct{ Column, Text string }
