package record

import "time"

// The limits of a recording. docs/reference/limits.md states them.
const (
	MostRequests     = 300       // that are kept
	mostBytes        = 512 << 20 // of their states together
	mostShapes       = 1000      // of one route, whose changes are looked at
	earlyShapes      = 20        // of one route, that get time for a late write
	mostLooksAtShape = 10        // successes. Later ones are taken to do the same
	mostVariants     = 20        // kept requests of one route that have the same intent
	mostHeard        = 100_000   // credentials that are remembered
	mostOthers       = 3         // see Kept.Others
	mostSteps        = 2000      // see Recording.Steps
	mostGETs         = 300       // whose changes are looked at
	mostLookups      = 200       // statements of one request whose values are read
	triesOfShape     = 3         // successes of one shape that change nothing, before it is taken to only read
)

const tooLarge = "its requests have more than 16 MiB, or more than 1 MiB beside their files; send a smaller one"

const (
	largestRequest = 16 << 20 // that is kept
	largestBody    = 1 << 20  // that is read of an answer, and of a request that a test sends
)

const (
	answerWithin = time.Minute
	pageWithin   = 10 * time.Second // for a read of which nothing is needed. It may be a long poll
	longestPause = 5 * time.Second
)
