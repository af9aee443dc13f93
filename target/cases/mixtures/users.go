package main

import (
	"crypto/rand"
	"net/http"
)

func (s *service) logIn(r *http.Request) answer {
	token := rand.Text()
	const insert = "INSERT INTO sessions VALUES ($1, $2, now() + $3::text::interval)"
	if _, err := s.pool.Exec(r.Context(), insert, token, r.URL.Query().Get("name"), s.TokensLast); err != nil {
		return refusal(http.StatusServiceUnavailable, "no_database")
	}
	return answer{http.StatusOK, map[string]any{"token": token}}
}

// asUser refuses a token that has expired.
func (s *service) asUser(r *http.Request, serve func() answer) answer {
	if s.TokensLast == "" {
		return serve()
	}
	var user string
	const find = "SELECT coalesce(max(name), '') FROM sessions WHERE token = $1 AND ends > now()"
	if err := s.pool.QueryRow(r.Context(), find, r.Header.Get("X-Token")).Scan(&user); err != nil {
		return refusal(http.StatusServiceUnavailable, "no_database")
	}
	if user == "" {
		return refusal(http.StatusUnauthorized, "log_in")
	}
	r.Header.Set("X-User", user)
	return serve()
}

func (s *service) balance(r *http.Request) answer {
	var balance int64
	query := s.fill("SELECT ${balance} FROM ${accounts} WHERE ${user} = $1")
	if err := s.pool.QueryRow(r.Context(), query, r.Header.Get("X-User")).Scan(&balance); err != nil {
		return refusal(http.StatusServiceUnavailable, "no_database")
	}
	return answer{http.StatusOK, map[string]any{"balance": balance}}
}
