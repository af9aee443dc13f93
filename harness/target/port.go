package target

import (
	"regexp"
	"strconv"
	"strings"
)

// addressArgument matches a word of a command that is only an address of this machine.
var addressArgument = regexp.MustCompile(`^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1?\])?:(\d{2,5})$`)

// namedPort is the only port that the start command names, or else the only one of its Compose service; 0 for none.
// An address after a long option is left out, since that option may be for anything.
func (t Target) namedPort() int {
	var ports []int
	before := ""
	for _, word := range t.Start.Command {
		if m := addressArgument.FindStringSubmatch(word); m != nil && !strings.HasPrefix(before, "--") {
			port, _ := strconv.Atoi(m[1]) // it has only digits
			ports = append(ports, port)
		}
		before = word
	}
	if len(ports) == 0 {
		service, _ := t.project.Service(t.Start.Compose) // an empty one without the field
		for _, mapped := range service.Ports {
			ports = append(ports, mapped.Inside)
		}
	}
	if len(ports) != 1 {
		return 0
	}
	return ports[0]
}
