package record

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// A client of GraphQL with persisted queries sends only the hash of a document. If the server does not know it, the
// client sends the request again with the document. All these requests are one operation.

// persistedQueries are the documents that a recording has heard.
type persistedQueries struct {
	documents map[string]string // by hash
	refusals  map[string]func() // each notes a refusal. Its key has the hashes that were unknown, between spaces
}

func newPersistedQueries() persistedQueries {
	return persistedQueries{documents: map[string]string{}, refusals: map[string]func(){}}
}

// complete learns the documents of a request, and adds those that it names by their hashes. The test starts new
// servers, which know none. unknown lists the hashes that stay without a document.
func (p persistedQueries) complete(req Request) (_ Request, unknown []string) {
	if !bytes.Contains(req.Body, []byte(`"persistedQuery"`)) || !gjson.ValidBytes(req.Body) {
		return req, nil
	}
	body := gjson.ParseBytes(req.Body)
	for i, call := range body.Array() { // an object is its only element
		hash, document := call.Get("extensions.persistedQuery.sha256Hash").Str, call.Get("query").Str
		switch {
		case hash == "":
		case document != "":
			if strings.EqualFold(hash, fmt.Sprintf("%x", sha256.Sum256([]byte(document)))) && len(p.documents) < mostShapes {
				p.documents[hash] = document
			}
		case p.documents[hash] == "":
			unknown = append(unknown, hash)
		case body.IsArray():
			req = req.withMember(strconv.Itoa(i)+".query", p.documents[hash])
		default:
			req = req.withMember("query", p.documents[hash])
		}
	}
	return req, unknown
}

// withMember returns a copy with a text in its JSON body.
func (r Request) withMember(path, text string) Request {
	body, err := sjson.SetBytes(r.Body, path, text)
	if err != nil {
		return r
	}
	r.Body, r.Header = body, r.Header.Clone()
	if r.Header.Get("Content-Length") != "" {
		r.Header.Set("Content-Length", strconv.Itoa(len(body)))
	}
	return r
}

// mayAskForDocument reports whether a call with an unknown hash was refused, and has done no work.
func (r *recorder) mayAskForDocument(c *call, k *Kept, a answer) bool {
	isRefused := !a.succeeded() || contract.HasProtocolError(a.body)
	return len(c.unknownHashes) > 0 && isRefused && len(r.upkeep.work(k.Changes)) == 0
}

// postpone keeps a refusal back, since the document may follow.
func (p persistedQueries) postpone(hashes []string, note func()) {
	p.refusals[strings.Join(hashes, " ")] = note
}

// noteRefusals notes those after which a document has not come.
func (p persistedQueries) noteRefusals() {
	isUnknown := func(hash string) bool { return p.documents[hash] == "" }
	for _, hashes := range slices.Sorted(maps.Keys(p.refusals)) {
		if slices.ContainsFunc(strings.Split(hashes, " "), isUnknown) {
			p.refusals[hashes]()
		}
	}
	clear(p.refusals)
}
