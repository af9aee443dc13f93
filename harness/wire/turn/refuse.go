package turnwire

import (
	"encoding/binary"
	"slices"
	"strconv"

	"go.mongodb.org/mongo-driver/v2/bson"
)

// refusal answers a command of MongoDB with an error; nil for any other request. unread is how many bytes of the
// command are still to come.
func refusal(command []byte, code string) (reply []byte, unread int) {
	if m, is := readMongo(command); !is || m.Setup || m.Quiet {
		return nil, 0
	}
	number, _ := strconv.Atoi(code)
	body, _ := bson.Marshal(bson.D{ // these values are valid
		{Key: "ok", Value: 0}, {Key: "errmsg", Value: "Idemstorm refuses this command"}, {Key: "code", Value: number},
	})
	const flagsAndKind = 5
	head := make([]byte, mongoHeader+flagsAndKind)
	binary.LittleEndian.PutUint32(head, uint32(len(head)+len(body)))
	copy(head[8:12], command[4:8]) // the id of the command that it answers
	binary.LittleEndian.PutUint32(head[12:], opMsg)
	return slices.Concat(head, body), int(binary.LittleEndian.Uint32(command)) - len(command)
}
