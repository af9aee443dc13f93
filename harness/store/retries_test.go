package store

import "testing"

func TestACopyIsToldFromTheWorkOfAMessage(t *testing.T) {
	const body = `{"id":"key-1","task":"book","attempt":1}`
	usual := map[Output]bool{{Queue: "booked", Whole: true}: true, {Queue: "in", Returns: true}: true}
	for name, c := range map[string]struct {
		queue, body string
		want        Fate
	}{
		"the same again":           {"in", body, Returned},
		"with its attempt counted": {"in", `{"id":"key-1","task":"book","attempt":2}`, Returned},
		"a further task":           {"in", `{"id":"key-1","task":"mail"}`, Acknowledged},
		"in an envelope":           {"errors", `{"error":"down","of":"key-1"}`, DeadLettered},
		"the usual output":         {"booked", body, Acknowledged},
		"another message":          {"errors", `{"id":"key-2","task":"book","attempt":1}`, Acknowledged},
	} {
		var r Retries
		f := &Followed{Message: Message{Operation: "1", Queue: "in", Body: []byte(body)}, Identity: []string{"key-1"}}
		f.IsWork = func(out Output) bool { return usual[out] }
		r.Follow(f)
		r.Note(r.Recognise(Message{Queue: c.queue, Body: []byte(c.body)}, nil))
		if got := r.End(f, Settlement{Fate: Acknowledged}); got.Fate != c.want {
			t.Errorf("%s: the message is %s, want %s", name, got.Fate, c.want)
		}
		if next := string(r.Next(f.Message).Body); c.want == Returned && next != c.body || c.want != Returned && next != body {
			t.Errorf("%s: the next attempt delivers %s", name, next)
		}
	}
}
