package preflight

import (
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// dataProposal is a further sentence for a request that empty stores may have refused; "" for any other.
func (r *refusal) dataProposal() string {
	unknown := slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound}, r.answer.Status)
	if r.afterSuccess || r.target.Running() || len(r.target.Data) > 0 {
		return ""
	}
	switch lacks := r.missing.Table != "" || r.lacksTable(); {
	case (lacks || unknown || r.inSetup) && userdata.Offer(r.target) != "":
		return ". If the request works with your own data, add --data dev: the test then starts from a copy of them"
	case lacks:
		return ". To start from a copy of a database in which the request works, add --data with its URL or a dump"
	}
	return ""
}
