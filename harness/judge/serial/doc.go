// Package serial tells whether requests that ran at the same time ended as if they had run one after the other, in some order.
//
// Serial runs are played first, each order at least twice from the same rows. What differs between two runs of one order was generated: it is compared
// by structure. A generated value may be any other one, but where one run has it in two places, the other must have its own in the same two places.
// Times and short numbers that differ are not compared at all: they may be equal by chance.
package serial
