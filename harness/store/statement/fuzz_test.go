package statement

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// FuzzParse reads any text without a panic, also one that is cut off, deeply nested or huge. A text with a token must
// have a statement: one that is not understood may do anything.
func FuzzParse(f *testing.F) {
	words := strings.Fields(`SELECT INSERT INTO UPDATE SET DELETE FROM WHERE VALUES WITH AS ON CONFLICT DO RETURNING JOIN UNION
		CASE WHEN THEN END FOR NOT AND IN ARRAY a b.c "q" $1 $0 1 'x' E'\' $$ ( ) [ ] , ; = * :: /* -- ' "`)
	random := rand.New(rand.NewPCG(5, 6))
	whole := `WITH n AS (INSERT INTO a (b) VALUES ($1, E'x\'', $t$y$t$) ON CONFLICT (b) DO UPDATE SET c = 1 RETURNING *) SELECT "q" FROM n FOR UPDATE`
	for cut := range whole {
		f.Add(whole[:cut])
	}
	for range 500 {
		parts := strings.Fields(whole)
		for range 1 + random.IntN(3) {
			parts[random.IntN(len(parts))] = words[random.IntN(len(words))]
		}
		f.Add(strings.Join(parts, " "))
	}
	for _, around := range [][2]string{
		{"(", ")"},
		{"ARRAY[", "]"},
		{"CASE WHEN ", " THEN 1 END"},
		{"NOT ", ""},
		{"- ", ""},
		{"", " + 1"},
		{"", "::int"},
		{"", " OR a = 1"},
		{"", " UNION SELECT 1"},
		{"", ", 1"},
		{"/*", "*/"},
		{"f(", ""},
	} {
		f.Add("SELECT " + strings.Repeat(around[0], 5000) + "a" + strings.Repeat(around[1], 5000))
	}
	f.Fuzz(func(t *testing.T, sql string) {
		text := Parse(sql)
		if strings.HasPrefix(sql, "SELECT ") && len(text.Statements) == 0 {
			t.Errorf("%.80q has no statement", sql)
		}
		for at := range text.Statements {
			Catalog{}.Footprint(text, at, nil)
		}
	})
}
