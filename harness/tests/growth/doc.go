// Package growth has only a benchmark. It shows how the cost of Idemstorm grows with the size of its input.
package growth
