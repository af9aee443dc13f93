package idemtest

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/service"
)

const (
	noEvidence = "no evidence can be named for it"
	noProfile  = "Endpoint.Contract.Profile: missing; write one of adr0138, ietf and stripe, with what the service does otherwise in Endpoint.Contract"
)

// goFields replaces the fields of a target file by their names in this package.
var goFields = strings.NewReplacer(
	"evidence.accounts is missing", noEvidence, "evidence.audits is missing", noEvidence, "evidence.replays is missing", noEvidence,
	"evidence.records is missing", noEvidence, "evidence.metrics is missing", noEvidence,
	"commands.erase is missing", noEvidence, "admin.flags is missing", noEvidence,
	"check that field of the target file", "check that field",
	"answers.mismatch does not say with which status another request under a used key is refused", noProfile,
	"contract.profile: missing; it names the rules for your answers: ietf, stripe or adr0138", noProfile,
	"such as evidence.http, file, command or provider,", "such as Count,", "contract.profile", "Endpoint.Contract.Profile",
	"request.method", "Endpoint.Method", "request.path", "Endpoint.Path", "request.headers", "Endpoint.Headers", "request.body", "Endpoint.Body",
	"other_body", "Endpoint.OtherBody", "refused_body", "Endpoint.RefusedBody", "failing_body", "Endpoint.FailingBody", "slow_body", "Endpoint.SlowBody",
	"key.header", "Endpoint.Key.Header", "key.format", "Endpoint.Key.Format", "key.malformed", "Endpoint.Key.Malformed",
	"auth, or users[0].headers", "Endpoint.Users[0]", "users[", "Endpoint.Users[", "recovers_within", "Endpoint.RecoversWithin",
	"contract.fresh", "Endpoint.Contract.Fresh", "contract.replay", "Endpoint.Contract.Replay",
	"contract.mismatch_in_flight", "Endpoint.Contract.MismatchInFlight", "contract.mismatch", "Endpoint.Contract.Mismatch",
	"contract.in_flight", "Endpoint.Contract.InFlight", "contract.after_4xx", "Endpoint.Contract.After4xx",
	"contract.after_5xx", "Endpoint.Contract.After5xx", "contract.missing_key", "Endpoint.Contract.MissingKey",
	"contract.malformed_key", "Endpoint.Contract.MalformedKey", "contract.store_down", "Endpoint.Contract.StoreDown",
	"contract.other_user", "Endpoint.Contract.OtherUser",
	"contract.similar_key", "Endpoint.Contract.SimilarKey", "contract.respelled", "Endpoint.Contract.Respelled",
	"contract.corrected", "Endpoint.Contract.Corrected", "contract.other_request", "Endpoint.Contract.OtherRequest",
	"url[", "URL [", "evidence.", "evidence ",
)

// inGo rewrites an error about a target file with the names of this package.
func inGo(err error) string {
	text := strings.TrimPrefix(err.Error(), service.ErrTargetFile.Error()+": ")
	return goFields.Replace(strings.Join(strings.Fields(text), " "))
}
