package rediswire

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// databases is how many a server has by default.
const databases = 16

// admit changes a command of a guest that the server would refuse. Its user "default" takes any password.
func admit(in clientInput) clientInput {
	args := in.args
	switch name := args[0]; {
	case strings.EqualFold(name, "AUTH") && (len(args) == 2 || len(args) == 3):
		args = []string{name, "default", "any"}
	case strings.EqualFold(name, "HELLO"):
		at := slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, "AUTH") })
		if at < 0 || at+2 >= len(args) {
			return in
		}
		args = slices.Concat(args[:at], args[at+3:])
	case strings.EqualFold(name, "SELECT") && len(args) == 2:
		n, err := strconv.Atoi(args[1])
		if err != nil || n < databases {
			return in
		}
		args = []string{name, strconv.Itoa(n % databases)}
	default:
		return in
	}
	raw := fmt.Appendf(nil, "*%d\r\n", len(args))
	for _, arg := range args {
		raw = fmt.Appendf(raw, "$%d\r\n%s\r\n", len(arg), arg)
	}
	return clientInput{args: args, raw: raw}
}
