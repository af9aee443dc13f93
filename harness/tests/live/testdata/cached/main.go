// Command cached is a payment service that claims keys in memcached and keeps the payments in PostgreSQL. CLAIM says how it claims.
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"
)

// cache is a connection to memcached. Requests take turns on it.
type cache struct {
	mu   sync.Mutex
	conn net.Conn
	r    *bufio.Reader
}

// ask sends a command and returns the first word of the answer; "" if memcached cannot be reached.
func (c *cache) ask(command string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil {
		conn, err := net.Dial("tcp", os.Getenv("CACHE"))
		if err != nil {
			return ""
		}
		c.conn, c.r = conn, bufio.NewReader(conn)
	}
	_, err := io.WriteString(c.conn, command+"\r\n")
	line := ""
	if err == nil {
		line, err = c.r.ReadString('\n')
	}
	if err == nil && strings.HasPrefix(line, "VALUE") { // the value and the end follow
		_, err = c.r.ReadString('\n')
		_, _ = c.r.ReadString('\n')
	}
	if err != nil {
		_ = c.conn.Close()
		c.conn = nil
		return ""
	}
	word, _, _ := strings.Cut(strings.TrimSpace(line), " ")
	return word
}

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	var c cache
	http.HandleFunc("POST /payments", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		key := r.Header.Get("Idempotency-Key")
		claim := "lock:" + key + " 0 0 5\r\ntaken"
		mine := false
		switch os.Getenv("CLAIM") {
		case "get-then-set": // two requests may both find nothing
			mine = c.ask("get lock:"+key) == "END" && c.ask("set "+claim) == "STORED"
		case "add":
			mine = c.ask("add "+claim) == "STORED"
		}
		if !mine {
			http.Error(w, `{"error": "a request with this key was sent before, or is being worked on"}`, http.StatusConflict)
			return
		}
		if _, err := db.Exec(r.Context(), "INSERT INTO payments (key) VALUES ($1)", key); err != nil {
			http.Error(w, `{"error": "no database"}`, http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintln(w, `{"paid": true}`)
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}
