package workload

import (
	"crypto/sha256"
	"encoding/hex"
	"hash"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// PlanHash computes the SHA-256 of encoded operations, one per line, in the order of their ids.
type PlanHash struct {
	sum  hash.Hash
	line []byte
}

// NewPlanHash starts without operations.
func NewPlanHash() *PlanHash { return &PlanHash{sum: sha256.New()} }

// Add adds the next operation.
func (d *PlanHash) Add(o *history.Operation) {
	d.line = append(history.AppendOperation(d.line[:0], o), '\n')
	d.sum.Write(d.line)
}

// Digest is the digest so far, in hexadecimal.
func (d *PlanHash) Digest() string { return hex.EncodeToString(d.sum.Sum(nil)) }
