package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// RunScript implements joblib.Scripter.
func (s *Store) RunScript(ctx context.Context, script string, _ ...string) (rows [][]string, err error) {
	if s.options.DSN == "" { // that would lead to the user's own server
		return nil, nil
	}
	for range 2 { // the server may have ended the connection since its last use
		rows = nil
		lost := false
		err = s.ask(ctx, "run SQL", func(conn *pgx.Conn) error {
			results, err := conn.PgConn().Exec(ctx, script).ReadAll()
			for _, result := range results {
				for _, row := range result.Rows {
					texts := make([]string, len(row))
					for i, value := range row {
						texts[i] = string(value)
					}
					rows = append(rows, texts)
				}
			}
			lost = conn.IsClosed()
			return err
		})
		if !lost {
			break
		}
	}
	return rows, err
}

// EndScripts implements joblib.Scripter.
func (s *Store) EndScripts(ctx context.Context) { s.Disconnect(ctx) }
