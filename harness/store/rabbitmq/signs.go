package rabbitmq

import "strings"

// speaks is store.Driver.Speaks.
func speaks(first func(n int) []byte) bool {
	const header = "AMQP\x00\x00\x09\x01"
	return strings.HasPrefix(string(first(len(header))), header)
}
