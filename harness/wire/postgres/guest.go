package pgwire

import (
	"bufio"
	"crypto/md5"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/xdg-go/scram"

	"github.com/idemstorm/idemstorm/harness/wire"
)

const (
	scramName     = "SCRAM-SHA-256"
	scramPlusName = "SCRAM-SHA-256-PLUS"
)

// admit logs in to the database for a guest. It returns the startup that the database has got, without its bytes, and
// a reader of the guest's messages. The database's next message is the first after the log-in.
func admit(c *wire.Conn, first startup, client *bufio.Reader) (startup, *bufio.Reader, bool) {
	if first.params == nil { // the database refuses it
		return first, client, true
	}
	asked := wire.Login{User: first.params["user"], Database: first.database()}
	if names, may := c.Guest.Names.(interface{ WantsPassword(wire.Login) bool }); may && names.WantsPassword(asked) {
		asked.Password = askPassword(c, client)
	}
	login, err := c.Guest.Admit(c.Context(), asked)
	if err != nil {
		refuse(c, err)
		return first, client, false
	}
	params := maps.Clone(first.params)
	params["user"], params["database"] = login.User, login.Database
	if login.Role != "" {
		params["role"] = login.Role
	}
	version := binary.BigEndian.Uint32(first.raw[4:])
	last, err := logIn(c, &pgproto3.StartupMessage{ProtocolVersion: version, Parameters: params}, login)
	names := c.Guest.Names
	if err == nil && last[0] == 'R' && names != nil && names.Password(asked.User) != "" {
		err = proveSCRAM(c, client, asked.User, names.Password(asked.User))
	}
	if err != nil {
		refuse(c, err)
		return first, client, false
	}
	if _, err := c.Down.Write(last); err != nil {
		return first, client, false
	}
	if names != nil {
		adapt := func(sql string) string { return names.Adapt(c.Context(), asked, sql) }
		client = bufio.NewReaderSize(&adapter{client: client, adapt: adapt}, wire.ChunkSize)
	}
	return startup{params: params}, client, true
}

// askPassword returns "" if the client has none.
func askPassword(c *wire.Conn, client io.Reader) string {
	var reply pgproto3.PasswordMessage
	if send(c.Client, &pgproto3.AuthenticationCleartextPassword{}) == nil {
		if raw, err := readLogInMessage(client); err == nil && raw[0] == 'p' {
			_ = reply.Decode(raw[headerLen:]) // it stays empty
		}
	}
	return reply.Password
}

func refuse(c *wire.Conn, why error) {
	_ = send(c.Client, &pgproto3.ErrorResponse{ // the connection ends anyway
		Severity: "FATAL", SeverityUnlocalized: "FATAL", Code: "28000", Message: "idemstorm: " + why.Error(),
	})
}

func send(w io.Writer, m pgproto3.Message) error {
	raw, err := m.Encode(nil)
	if err == nil {
		_, err = w.Write(raw)
	}
	return err
}

// readLogInMessage reads one message with its header, and no byte more.
func readLogInMessage(r io.Reader) ([]byte, error) {
	raw := make([]byte, headerLen)
	if _, err := io.ReadFull(r, raw); err != nil {
		return nil, err
	}
	n, ok := bodyLen(raw)
	if !ok || n > maxStartup {
		return nil, errors.New("the log-in is not in the protocol of PostgreSQL")
	}
	raw = append(raw, make([]byte, n)...)
	_, err := io.ReadFull(r, raw[headerLen:])
	return raw, err
}

// logIn answers the database until it accepts or refuses the log-in, and returns that message.
func logIn(c *wire.Conn, begin *pgproto3.StartupMessage, login wire.Login) (last []byte, err error) {
	user, err := scram.SHA256.NewClient("", login.Password, "")
	if err != nil {
		return nil, err
	}
	talk := user.NewConversation()
	for err = send(c.Server, begin); err == nil; {
		if last, err = readLogInMessage(c.Server); err != nil {
			break
		}
		if last[0] == 'v' { // the version of the protocol that the database speaks
			_, err = c.Client.Write(last)
			continue
		}
		if last[0] != 'R' || len(last) < headerLen+4 {
			return last, nil
		}
		var reply string
		switch method, data := binary.BigEndian.Uint32(last[headerLen:]), last[headerLen+4:]; method {
		case pgproto3.AuthTypeOk:
			return last, nil
		case pgproto3.AuthTypeCleartextPassword:
			err = send(c.Server, &pgproto3.PasswordMessage{Password: login.Password})
		case pgproto3.AuthTypeMD5Password:
			salted := fmt.Appendf(nil, "%x%s", md5.Sum([]byte(login.Password+login.User)), data)
			err = send(c.Server, &pgproto3.PasswordMessage{Password: fmt.Sprintf("md5%x", md5.Sum(salted))})
		case pgproto3.AuthTypeSASL:
			if reply, err = talk.Step(""); err == nil {
				err = send(c.Server, &pgproto3.SASLInitialResponse{AuthMechanism: scramName, Data: []byte(reply)})
			}
		case pgproto3.AuthTypeSASLContinue:
			if reply, err = talk.Step(string(data)); err == nil {
				err = send(c.Server, &pgproto3.SASLResponse{Data: []byte(reply)})
			}
		case pgproto3.AuthTypeSASLFinal:
		default:
			err = fmt.Errorf("it asks for the method %d", method)
		}
	}
	return nil, fmt.Errorf("log in to the test's database: %w", err)
}

// proveSCRAM shows a client that the server knows its password. Over TLS it offers channel binding.
func proveSCRAM(c *wire.Conn, client io.Reader, name, password string) error {
	user, err := scram.SHA256.NewClient(name, password, "")
	if err != nil {
		return fmt.Errorf("the password of %s is not valid for SCRAM", name)
	}
	server, err := scram.SHA256.NewServer(func(string) (scram.StoredCredentials, error) {
		return user.GetStoredCredentialsWithError(scram.KeyFactors{Salt: rand.Text(), Iters: 4096})
	})
	if err != nil {
		return err
	}
	offer := &pgproto3.AuthenticationSASL{AuthMechanisms: []string{scramName}}
	if c.Certificate() != nil {
		offer.AuthMechanisms = []string{scramPlusName, scramName}
	}
	ask := func(question pgproto3.Message, reply pgproto3.Message) error {
		if err := send(c.Client, question); err != nil {
			return err
		}
		raw, err := readLogInMessage(client)
		if err != nil {
			return err
		}
		return reply.Decode(raw[headerLen:])
	}
	var initial pgproto3.SASLInitialResponse
	if err := ask(offer, &initial); err != nil {
		return err
	}
	talk := server.NewConversation()
	if initial.AuthMechanism == scramPlusName {
		hash := sha256.Sum256(c.Certificate()) // the hash of its signature
		talk = server.NewConversationWithChannelBinding(scram.ChannelBinding{Type: scram.ChannelBindingTLSServerEndpoint, Data: hash[:]})
	}
	challenge, err := talk.Step(string(initial.Data))
	if err != nil {
		return err
	}
	var proof pgproto3.SASLResponse
	if err := ask(&pgproto3.AuthenticationSASLContinue{Data: []byte(challenge)}, &proof); err != nil {
		return err
	}
	signature, err := talk.Step(string(proof.Data))
	if err != nil {
		return fmt.Errorf("the password of %s is not the one in the URL that requires SCRAM", name)
	}
	return send(c.Client, &pgproto3.AuthenticationSASLFinal{Data: []byte(signature)})
}
