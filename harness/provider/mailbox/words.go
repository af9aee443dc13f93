package mailbox

import (
	"fmt"
	"strings"
)

// Target files and saved facts know a mail as a kind of call, such as "MAIL /any-subject at SMTP". People know it by
// its subject.

// IsMail reports whether a kind of call stands for a mail.
func IsMail(kind string) bool { return strings.HasPrefix(kind, Method+" ") }

// Message is a mail as the body of its call has it.
type Message struct{ To, Subject, Text string }

// Body is the body of the call for a mail.
func (m Message) Body() string {
	return fmt.Sprintf("To: %s\nSubject: %s\n\n%s", m.To, m.Subject, m.Text)
}

// Read is the reverse of Body.
func Read(body string) Message {
	head, text, _ := strings.Cut(body, "\n\n")
	to, subject, _ := strings.Cut(head, "\nSubject: ")
	return Message{strings.TrimPrefix(to, "To: "), subject, text}
}

// Title names mails by their subjects, as in `mail "Your order 100042"`. Without a subject it is "mail".
func Title(subjects ...string) string {
	const mostNamed = 3
	var quoted []string
	for _, subject := range subjects {
		if subject != "" && len(quoted) < mostNamed {
			quoted = append(quoted, fmt.Sprintf(`"%.80s"`, subject))
		}
	}
	return strings.TrimSpace("mail " + strings.Join(quoted, " or "))
}
