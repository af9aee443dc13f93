package draft

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestTheValuesOfALookUpAreFoundInEachSpelling(t *testing.T) {
	binary := &Value{Decode: func(Column) Value { return Value{Text: "256", Known: true} }}
	params := []*Value{{Text: "7", Known: true}, binary, {Text: `{"3",4}`, Known: true}, nil}
	for sql, want := range map[string]string{
		`SELECT 1 FROM w WHERE w.ID = $1 AND state = 'it''s' LIMIT $2`:       `id=7 state='it''s'`,
		`SELECT 1 FROM "public"."W" WHERE ("public"."W"."userId" = $2)`:      `userid=256`,
		`SELECT 1 FROM w WHERE id IN ($1,$2) FOR UPDATE`:                     `id=7 id=256`,
		`SELECT 1 FROM w WHERE id = ANY($3::int[])`:                          `id=3 id=4`,
		`UPDATE w SET n = 1 WHERE id = $1::int AND n >= $2 AND deleted = $4`: `id=7`,
		`SELECT 1 FROM w WHERE id = $9 AND a = b`:                            `id=…`,
	} {
		var got []string
		sought := soughtValues(Statement{SQL: sql, Params: params})
		for _, name := range slices.Sorted(maps.Keys(sought)) {
			for _, v := range sought[name] {
				got = append(got, name+"="+v.literal(Column{Kind: Number}))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %s", sql, got, want)
		}
	}
}
