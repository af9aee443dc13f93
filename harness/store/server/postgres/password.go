package postgres

import (
	"context"
	"crypto/hmac"
	"crypto/md5"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	"github.com/jackc/pgx/v5"
)

const alterPassword = `SET synchronous_commit = on; ALTER ROLE %s PASSWORD '%s'`

// scramIterations is PostgreSQL's default.
const scramIterations = 4096

// setPassword gives the superuser a password that no other cluster has. The server gets only its hash. The commit is synchronous, so that
// the change survives a kill with all settings.
func (c *Cluster) setPassword(ctx context.Context) error {
	password := rand.Text() // at least 128 bits
	secret := fmt.Sprintf("md5%x", md5.Sum([]byte(password+Superuser)))
	err := c.withConnection(ctx, func(conn *pgx.Conn) error {
		_, err := conn.PgConn().Exec(ctx, fmt.Sprintf(alterPassword, Superuser, secret)).ReadAll()
		return err
	})
	if err != nil {
		return fmt.Errorf("set the cluster's password: %w", err)
	}
	c.password = password
	return nil
}

// useSCRAM changes the roles that have the cluster's password, and those that the superuser creates later. The method md5
// asks for SCRAM wherever a role has such a secret.
const useSCRAM = `SET synchronous_commit = on; ALTER ROLE %[1]s SET password_encryption = 'scram-sha-256';
DO $do$ DECLARE name text; BEGIN
	FOR name IN SELECT rolname FROM pg_authid WHERE rolpassword = 'md5' || md5('%[2]s' || rolname) LOOP
		EXECUTE format('ALTER ROLE %%I PASSWORD %%L', name, '%[3]s');
	END LOOP;
END $do$`

// UseSCRAM makes the server ask for SCRAM-SHA-256 from now on, as usual servers do. Until then it asks for MD5, which
// every client knows, and which adds less to the latency when many clients reconnect.
func (c *Cluster) UseSCRAM(ctx context.Context) error {
	c.logIn.Lock()
	defer c.logIn.Unlock()
	if c.scram {
		return nil
	}
	secret, err := scramSecret(c.password)
	if err != nil {
		return err
	}
	err = c.withConnection(ctx, func(conn *pgx.Conn) error {
		_, err := conn.PgConn().Exec(ctx, fmt.Sprintf(useSCRAM, Superuser, c.password, secret)).ReadAll()
		return err
	})
	if c.scram = err == nil; err != nil {
		return fmt.Errorf("make the server ask for SCRAM: %w", err)
	}
	return nil
}

// bouncerSecret makes PgBouncer ask for the same method as the server.
func (c *Cluster) bouncerSecret() (string, error) {
	c.logIn.Lock()
	defer c.logIn.Unlock()
	if c.scram {
		return scramSecret(c.password)
	}
	return c.password, nil
}

// scramSecret is the hash of an ASCII password as PostgreSQL and PgBouncer store it. Both need the same salt, because
// PgBouncer logs in with the keys of its client. So the salt follows from the password, which is random.
func scramSecret(password string) (string, error) {
	sum := sha256.Sum256([]byte(password))
	salt := sum[:16]
	salted, err := pbkdf2.Key(sha256.New, password, salt, scramIterations, sha256.Size)
	if err != nil {
		return "", fmt.Errorf("hash the cluster's password: %w", err)
	}
	sign := func(text string) []byte {
		mac := hmac.New(sha256.New, salted)
		mac.Write([]byte(text))
		return mac.Sum(nil)
	}
	stored, encode := sha256.Sum256(sign("Client Key")), base64.StdEncoding.EncodeToString
	return fmt.Sprintf("SCRAM-SHA-256$%d:%s$%s:%s", scramIterations, encode(salt), encode(stored[:]), encode(sign("Server Key"))), nil
}
