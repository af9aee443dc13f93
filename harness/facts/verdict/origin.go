package verdict

import "strings"

// Origin says which code a result is about, and what its commands need to give that result in another shell.
type Origin struct {
	Commit    string   `json:"commit,omitempty"`    // of the service's repository, shortened
	Branch    string   `json:"branch,omitempty"`    // "" without one, as in the checkout of a pull request
	Folder    string   `json:"folder,omitempty"`    // in which the command ran: from the top of the repository, or else its name
	Variables []string `json:"variables,omitempty"` // of the shell, that the service reads, each as NAME=value for a shell
	Hidden    []string `json:"hidden,omitempty"`    // the names of further ones, whose values may be secrets

	Dir string `json:"-"` // the absolute path of Folder
}

// Relative removes the folder's path on this machine from a text.
func (o Origin) Relative(text string) string {
	if len(o.Dir) < 2 {
		return text
	}
	return strings.ReplaceAll(text, o.Dir+"/", "")
}

// Command puts the variables before a command of idemstorm. It leaves any other text as it is.
func (o Origin) Command(command string) string {
	if !strings.HasPrefix(command, "idemstorm ") {
		return command
	}
	return strings.TrimSpace(strings.Join(o.Variables, " ") + " " + o.Relative(command))
}
