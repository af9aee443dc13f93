package contract

import "regexp"

// inProgress finds the words by which services say that the first request of a key is still at work.
var inProgress = regexp.MustCompile(`(?i)\bin[-_ ]?(progress|flight)|being[-_ ](processed|handled|executed|worked)|(still|currently|already)[-_ ](processing|running|executing|pending)|concurrent`)

// IsInProgress tells whether an error answer says that another request under the key is still at work.
func IsInProgress(body []byte) bool { return inProgress.MatchString(ErrorText(body)) }
