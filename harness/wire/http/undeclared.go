package httpwire

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Neutral answers for a host that nobody has described: with success, and nothing else.
func Neutral(w http.ResponseWriter, r *http.Request) {
	body, kind := "{}", "application/json"
	if strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc") { // one message without fields
		body, kind = "\x00\x00\x00\x00\x00", "application/grpc"
		defer w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	}
	w.Header().Set("Content-Type", kind)
	_, _ = w.Write([]byte(body)) // fails only when the client is gone
}

// hosts is what a ledger knows of the hosts that processes have dialled.
type hosts struct {
	neutral []string          // the latest kinds of calls that got the neutral answer, the last one last
	read    map[string]bool   // a call has come from a connection there
	unread  map[string]unread // by host
}

// unread is the last connection to a host that has carried no call.
type unread struct {
	why string // a format, with the host
	at  time.Time
}

const (
	distrusted = "the service refused the test's certificate for %s, so its calls there were not seen; " +
		"write the file of authorities that its client reads under ca_files"
	otherProtocol = "the service speaks no HTTP to %s, so what it does there was not seen; " +
		"name it under stores (idemstorm help stores)"
)

// mostNeutral is how many kinds of calls a hint names.
const mostNeutral = 3

func (l *Ledger) noteNeutral(kind string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := append(slices.DeleteFunc(l.neutral, func(old string) bool { return old == kind }), kind)
	l.neutral = list[max(0, len(list)-mostNeutral):]
}

// NeutralHint names the latest calls that got the neutral answer, and how a target file gives them another; "" for none.
func (l *Ledger) NeutralHint() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.neutral) == 0 {
		return ""
	}
	byHost := map[string]Offer{}
	for _, kind := range l.neutral {
		request, host, _ := strings.Cut(kind, " at ")
		offer := byHost[host]
		offer.Answer(request, `{id: "{{unique}}"}`)
		if method, _, _ := strings.Cut(request, " "); !Reads(method) {
			offer.Once(request)
		}
		byHost[host] = offer
	}
	var lines []string
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		lines = append(lines, byHost[host].At(host))
	}
	return fmt.Sprintf("%s got the answer 200 {}. If the service needs more, write calls: {%s}. In place of answers, "+
		"from: FILE takes an OpenAPI document, a HAR or one example",
		strings.Join(l.neutral, " and "), strings.Join(lines, ", "))
}

func (l *Ledger) noteCollector(host, protocol string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	line := fmt.Sprintf("the calls to %s in the protocol of %s only report on the service, so they may repeat", host, protocol)
	if !slices.Contains(l.guessed, line) {
		l.guessed = append(l.guessed, line)
	}
}

func (l *Ledger) noteRead(host string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.read == nil {
		l.read = map[string]bool{}
	}
	l.read[host] = true
}

func (l *Ledger) noteUnread(host, why string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.unread == nil {
		l.unread = map[string]unread{}
	}
	l.unread[host] = unread{why, time.Now()}
}

// Unread says of each host that was dialled since a moment why no call to it has ever been seen, and what to do. A
// process that is killed leaves connections without a call too, but not only such.
func (l *Ledger) Unread(from time.Time) (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, host := range slices.Sorted(maps.Keys(l.unread)) {
		if u := l.unread[host]; !u.at.Before(from) && !l.read[host] {
			lines = append(lines, fmt.Sprintf(u.why, host))
		}
	}
	return lines
}
