package effect

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

// This file names mails by their subjects.

func mailIn(call json.RawMessage) mailbox.Message { return mailbox.Read(delta.At(call, "body").Text()) }

// MailTitle is such as `mail "Your order 100042"`. It is "" if the change is no mail.
func (c Change) MailTitle() string {
	if c.Store != Calls || !mailbox.IsMail(c.Table) {
		return ""
	}
	return mailbox.Title(mailIn(c.New).Subject)
}

// MailTitle names the mails that an execution sends as a kind of call. It is "" if that kind is no mail. A word that
// differs between the controls is left out, as in `mail "Your order …"`. m may be nil.
func (m *Model) MailTitle(kind string) string {
	if m == nil {
		return new(controlSet).mailTitle(kind)
	}
	return m.controls.mailTitle(kind)
}

// mailTitle is Model.MailTitle. Without controls, it names no subject.
func (cs *controlSet) mailTitle(kind string) string {
	if !mailbox.IsMail(kind) {
		return ""
	}
	if len(cs.firsts) == 0 {
		return mailbox.Title()
	}
	var subjects []string
	for _, sent := range cs.firsts[0].newRows(kind) {
		words := strings.Fields(mailIn(sent.last).Subject)
		for i, word := range words {
			if slices.ContainsFunc(cs.firsts, func(w *measured) bool { return w.mailsWithout(kind, word) }) {
				words[i] = "…"
			}
		}
		addLine(&subjects, strings.Join(words, " "))
	}
	return mailbox.Title(subjects...)
}

// LeavesMailOpen reports whether a kind of call is a mail, of which the target file does not say if a fault may lose it
// or repeat it. m may be nil.
func (m *Model) LeavesMailOpen(kind string) bool {
	if m == nil || !mailbox.IsMail(kind) {
		return false
	}
	p, d := Place{Table: kind}, m.declared
	return !p.In(slices.Concat(d.Once, d.MayLose, d.MayRepeat)) && !slices.Contains(d.MayLose, CallsTo(serviceOf(kind))[0])
}

// mailsWithout reports whether a window has mails of a kind, and none of their subjects has a word.
func (w *measured) mailsWithout(kind, word string) bool {
	sent := w.newRows(kind)
	return len(sent) > 0 && !slices.ContainsFunc(sent, func(call *row) bool {
		return slices.Contains(strings.Fields(mailIn(call.last).Subject), word)
	})
}

// CallNames are the singular and the plural for a kind of call, such as "call of POST /refunds at BANK_URL" or
// `mail "Welcome"`. title is its MailTitle, or "" if that is not known.
func CallNames(kind, title string) (one, many string) {
	if mailbox.IsMail(kind) {
		subjects := strings.TrimPrefix(title, mailbox.Title())
		return "mail" + subjects, "mails" + subjects
	}
	return "call of " + kind, "calls of " + kind
}

func exampleOfMail(c Change) Example {
	sent := mailIn(c.New)
	return Example{Table: "mail", Values: map[string]string{"to": sent.To, "subject": sent.Subject}}
}
