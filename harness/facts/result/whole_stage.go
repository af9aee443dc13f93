package result

// A short test leaves a part of some stages to its last tier, under these names.
const (
	AllOrders = "all-orders"
	Kills     = "kills"
	AllPairs  = "all-pairs"
)

// WholeStage names the stage that does the work of a stage in a test that is not short.
func WholeStage(stage string) string {
	switch stage {
	case AllOrders:
		return "explore"
	case Kills:
		return "crash-points"
	case AllPairs:
		return "compete"
	}
	return stage
}
