package sqlschema

import (
	"context"
	"embed"
	"regexp"
	"slices"

	"github.com/jackc/pgx/v5"
)

// supabaseSQL has stand-ins for what a Supabase database has before its first migration.
//
//go:embed supabase/*.sql
var supabaseSQL embed.FS

// supabasePart is one file of supabaseSQL, with the patterns of statements that use it and that create it themselves.
type supabasePart struct {
	file          string
	uses, creates *regexp.Regexp
}

func supabaseSchema(name, members string) supabasePart {
	return supabasePart{
		name,
		regexp.MustCompile(`(?i)\b` + name + `"?\."?(?:` + members + `)|\sSCHEMA\s+"?` + name + `\b`),
		regexp.MustCompile(`(?i)\bCREATE\s+SCHEMA\s+(?:IF\s+NOT\s+EXISTS\s+)?"?` + name + `\b`),
	}
}

var supabaseParts = []supabasePart{
	supabaseSchema("extensions", `\w+"?\(`),
	supabaseSchema("auth", `(?:users|identities)\b|(?:uid|jwt|role|email)"?\(`),
	supabaseSchema("storage", `(?:buckets|objects)\b`),
	{
		"realtime",
		regexp.MustCompile(`(?i)\bPUBLICATION\s+"?supabase_realtime\b`),
		regexp.MustCompile(`(?i)\bCREATE\s+PUBLICATION\s+"?supabase_realtime\b`),
	},
}

// supabaseExtension is in the dumps of every project, and in no ordinary PostgreSQL.
var supabaseExtension = lazyRegexp(
	`(?i)^CREATE\s+EXTENSION\s+IF\s+NOT\s+EXISTS\s+"?(?:pg_graphql|supabase_vault|pgsodium|pgjwt)\b`)

// provideSupabase creates the stand-ins if the scripts use one that they do not create. It returns the scripts without
// the extensions of that platform.
func (p Postgres) provideSupabase(ctx context.Context, scripts []Script) ([]Script, error) {
	has := func(pattern *regexp.Regexp) bool {
		return slices.ContainsFunc(scripts, func(s Script) bool { return postgreSQL.find(s.SQL, pattern) >= 0 })
	}
	if !slices.ContainsFunc(supabaseParts, func(part supabasePart) bool { return has(part.uses) && !has(part.creates) }) {
		return scripts, nil
	}
	var files []string
	for _, part := range supabaseParts {
		if !has(part.creates) {
			files = append(files, part.file)
		}
	}
	if p.BinDir != "" {
		files = append(files, "roles")
	}
	conn, err := pgx.Connect(ctx, p.DSN) // only later sessions get the new search_path
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)
	for _, file := range files {
		sql, _ := supabaseSQL.ReadFile("supabase/" + file + ".sql") // it is embedded
		if err := conn.PgConn().Exec(ctx, string(sql)).Close(); err != nil {
			return nil, err
		}
	}
	scripts = slices.Clone(scripts)
	for i, s := range scripts {
		scripts[i].SQL = postgreSQL.rewrite(s.SQL, func(statement string) string {
			if supabaseExtension().MatchString(statement) {
				return linesOf(statement)
			}
			return statement
		})
	}
	return scripts, nil
}
