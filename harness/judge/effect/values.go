package effect

import (
	"math/big"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// Short names for the types of package delta, which reads all rows.
type (
	path   = delta.Path
	values = delta.Row
	scalar = delta.Scalar
)

func float(n *big.Rat) float64 {
	f, _ := n.Float64()
	return f
}

// show writes a number for people.
func show(n *big.Rat) string {
	return strings.TrimSuffix(strings.TrimRight(n.FloatString(8), "0"), ".")
}
