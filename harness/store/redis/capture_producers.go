package redisstore

import "slices"

// By default, a stream knows this many messages of each producer, for this many milliseconds (Redis 8.6, XCFGSET).
const (
	producedKept    = 100
	producedKeptFor = 100_000
)

// producers has the latest messages that XADD has got with IDMP or IDMPAUTO, by their stream and producer.
type producers map[string]map[string][]produced

type produced struct {
	message string
	at      uint64 // milliseconds since 1970
}

// repeats reports whether Redis drops an entry, and otherwise keeps it.
func (p producers) repeats(stream string, add xadd, at uint64) bool {
	if add.producer == "" {
		return false
	}
	known := p[stream][add.producer]
	if slices.ContainsFunc(known, func(m produced) bool { return m.message == add.message && at < m.at+producedKeptFor }) {
		return true
	}
	if p[stream] == nil {
		p[stream] = map[string][]produced{}
	}
	p[stream][add.producer] = append(known[max(0, len(known)+1-producedKept):], produced{add.message, at})
	return false
}

// forgetAfter follows the loss of the later entries of a stream.
func (p producers) forgetAfter(stream string, at uint64) {
	for producer, known := range p[stream] {
		p[stream][producer] = slices.DeleteFunc(known, func(m produced) bool { return m.at > at })
	}
}
