package turnwire

import (
	"encoding/binary"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
)

func TestAPipelineOnlyReadsUnlessItSavesItsResult(t *testing.T) {
	for stage, reads := range map[string]bool{"$count": true, "$out": false, "$merge": false} {
		body, err := bson.Marshal(bson.D{{Key: "aggregate", Value: "pets"}, {Key: "pipeline", Value: bson.A{bson.M{stage: "n"}}}})
		if err != nil {
			t.Fatal(err)
		}
		message := append(make([]byte, mongoHeader+5), body...)
		binary.LittleEndian.PutUint32(message, uint32(len(message)))
		binary.LittleEndian.PutUint32(message[12:], opMsg)
		if got := Read(message); got.Reads != reads {
			t.Errorf("%s: %+v", stage, got)
		}
	}
}
