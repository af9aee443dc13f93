package target

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

// addMailServer makes the mail server one of the services that are called.
func (t *Target) addMailServer() error {
	m := t.Mail
	if m.Service()+m.HostEnv+m.MayBe == "" && m.Once == nil && !m.StartTLS {
		return nil
	}
	if err := t.validateMail(); err != nil {
		return err
	}
	calls := map[string]Call{}
	maps.Copy(calls, t.Calls)
	calls[m.Service()] = Call{Answers: []CallAnswer{{Request: mailbox.Method + " /"}}, Once: m.Counted(), Key: callkey.None}
	t.Calls = calls
	return nil
}

func (t Target) validateMail() error {
	m := t.Mail
	switch call, taken := t.Calls[m.Service()]; {
	case t.Running():
		return errors.New("mail: the service runs already and cannot be told the address; leave mail out, or write start instead of url")
	case m.Service() == "":
		return errors.New("mail.env: missing; write the variable for the URL, such as SMTP_URL, or host_env and port_env")
	case m.Env == "" && m.HostEnv == "" && !t.dials(KindMail):
		return errors.New("mail.host_env: missing; write the variable for the host, so that no mail goes to a real server")
	case m.MayBe != mailbox.Lost && m.MayBe != mailbox.Repeated && (m.MayBe != "" || !t.dials(KindMail)):
		return errors.New("mail.may_be: no service can send exactly once if the mail server's answer is lost; write lost or repeated")
	case taken && !slices.Equal(call.Once, m.Counted()):
		return fmt.Errorf("mail: %s is under calls too; keep one of them", m.Service())
	}
	for _, name := range []string{m.Env, m.HostEnv, m.PortEnv} {
		if name != "" && !variableName.MatchString(name) {
			return fmt.Errorf("mail: %q is no name of a variable; write one such as SMTP_URL", name)
		}
	}
	for i, part := range m.Once {
		if slices.ContainsFunc(m.Once[:i], func(earlier string) bool { return strings.Contains(part, earlier) }) {
			return fmt.Errorf("mail.once[%d]: an earlier line fits every subject with %q; write the longer one first", i, part)
		}
	}
	return nil
}
