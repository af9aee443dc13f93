package model

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// CommitText is such as "commit 4f2a9c01de of main"; "" if no commit is known.
func CommitText(o verdict.Origin) string {
	if o.Commit == "" {
		return ""
	}
	return wording.Sentence(" of ", "commit "+o.Commit, o.Branch)
}

// WhereToRun ends the label of a command, as in "Run it again, in the folder services/api of the repository".
func WhereToRun(o verdict.Origin) (text string) {
	switch {
	case o.Folder == ".":
		text = ", in the top folder of the repository"
	case o.Commit != "":
		text = ", in the folder " + o.Folder + " of the repository"
	case o.Folder != "":
		text = ", in the folder " + o.Folder
	}
	if len(o.Hidden) > 0 {
		text += ", with your values of " + strings.Join(o.Hidden, ", ")
	}
	return text
}
