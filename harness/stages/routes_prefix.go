package stages

import (
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/probe/record"
)

// Tests that build a server of their own may leave out what the real start adds. With NestJS they call /articles, and the
// started service logs that it serves /api/v1/articles.

// prefixIn finds such a prefix for a path in the log of a start; "" for none.
func prefixIn(log, path string) string {
	path, _, _ = strings.Cut(path, "?")
	first, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	served := regexp.MustCompile(`[\s{"'(]((?:/[\w.-]+)*?)/` + regexp.QuoteMeta(strings.ToValidUTF8(first, "")) + `[\s,/}"')]`)
	found := served.FindStringSubmatch(log)
	if first == "" || found == nil {
		return ""
	}
	return found[1]
}

// prefixedWay is the way for a request of such tests, if there is a prefix.
func prefixedWay(w requestWriter, settings record.Settings) (_ replayWay, found bool) {
	if !w.kept.OwnServer {
		return replayWay{}, false
	}
	prefix, r := prefixIn(w.startLog, w.kept.Path), w.kept.Request
	if prefix == "" {
		return replayWay{}, false
	}
	r.Path = prefix + r.Path
	fields, err := w.fields(r, nil)
	return replayWay{fields: fields, settings: settings.Proven}, err == nil
}
