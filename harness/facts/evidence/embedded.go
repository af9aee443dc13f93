package evidence

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// addEmbedded adds the totals that the database cannot compute: those of dates, and of numbers in texts and JSON.
func (r *TotalsReader) addEmbedded(ctx context.Context, totals Totals) error {
	var names []string
	for _, p := range r.stores.Embedded {
		if !slices.Contains(names, p.Table) {
			names = append(names, p.Table)
		}
	}
	tables, err := r.ReadTables(ctx, names)
	if err != nil {
		return err
	}
	for _, p := range r.stores.Embedded {
		for _, row := range tables[p.Table].Rows {
			text := row.At(p.Column)
			if p.Days != 0 {
				if days, isTime, _ := AmountOrTime(text); isTime {
					totals[p] += days
				}
				continue
			}
			n, _ := ParseAmount(text) // NULL counts as 0
			totals[p] += n
			totals[Sum{Table: p.Table, Column: p.Column, Moved: true}] += n * float64(crc32.ChecksumIEEE([]byte(row.Key))%997+1)
		}
	}
	return nil
}

// At returns the value of a column, or of a path into it such as wallet.coins.
func (r Row) At(path string) string {
	if value, found := r.Values[path]; found {
		return value
	}
	column, _, _ := strings.Cut(path, ".")
	return ValuesByPath(r.Values[column])[path[len(column):]]
}

// Length ends the path of the length of a list.
const Length = ".length"

var (
	ranges    = regexp.MustCompile(`^[\[(]"?([^",]*)"?,"?([^",]*)"?[\])]$`) // as PostgreSQL writes them
	intervals = regexp.MustCompile(`^(?:(-?\d+) years? ?)?(?:(-?\d+) mons? ?)?(?:(-?\d+) days? ?)?(?:(-?\d+):\d\d:\d\d(?:\.\d+)?)?$`)
)

// ValuesByPath returns the values in JSON by their paths, such as ".wallet.balance", the ends of a range, and any other text under "".
func ValuesByPath(text string) map[string]string {
	found := map[string]string{}
	var value any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "[") || decoder.Decode(&value) != nil {
		if ends := ranges.FindStringSubmatch(text); ends != nil {
			return map[string]string{".lower": ends[1], ".upper": ends[2]}
		}
		return map[string]string{"": text}
	}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for name, member := range v {
				walk(path+"."+name, member)
			}
		case []any:
			found[path+Length] = strconv.Itoa(len(v))
			for i, member := range v {
				walk(fmt.Sprintf("%s.%d", path, i), member)
			}
		default:
			found[path] = fmt.Sprint(v)
		}
	}
	walk("", value)
	return found
}

// times are how databases, and programs that save JSON, write a time.
var times = []string{
	time.RFC3339Nano, "2006-01-02T15:04:05.999999999", "2006-01-02 15:04:05.999999999Z07:00", "2006-01-02 15:04:05.999999999", time.DateOnly,
	time.RFC1123, time.RFC1123Z, time.ANSIC, time.UnixDate, "2006-01-02 15:04:05 MST", "2006-01-02 15:04:05.999999999Z07", "2006/01/02", "02.01.2006", "Jan 2, 2006", "Mon Jan 02 2006",
}

var (
	currencies = regexp.MustCompile(`\p{Sc} ?|^(USD|EUR|GBP|CHF|JPY|CNY|INR|CAD|AUD|BRL) ?| [A-Z]{3}$`)
	grouped    = regexp.MustCompile(`^-?\d{1,3}(,\d{3})+(\.\d+)?$`)
	commaCents = regexp.MustCompile(`^-?[\d.]+,\d\d$`)
)

// ParseAmount reads a number, which may be written as money: $1,200.50, or 1.200,50 EUR.
func ParseAmount(text string) (n float64, ok bool) {
	const longest = 40
	if strings.Contains(text, ":") || strings.Count(text, "-") > 2 { // most such texts are times or UUIDs
		return 0, false
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil && len(text) <= longest {
		switch text = strings.TrimSpace(currencies.ReplaceAllString(text, "")); {
		case grouped.MatchString(text):
			text = strings.ReplaceAll(text, ",", "")
		case commaCents.MatchString(text):
			text = strings.Replace(strings.ReplaceAll(text, ".", ""), ",", ".", 1)
		}
		n, err = strconv.ParseFloat(text, 64)
	}
	if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
		return 0, false
	}
	return n, true
}

// AmountOrTime reads a number, or a time as days. Numbers of a certain size are seconds or milliseconds since 1970.
func AmountOrTime(text string) (value float64, days, ok bool) {
	const day = 24 * 60 * 60
	if n, ok := ParseAmount(text); ok && len(text) <= 18 {
		switch {
		case n > 1e9 && n < 4e9:
			return n / day, true, true
		case n > 1e12 && n < 4e12:
			return n / 1000 / day, true, true
		}
		return n, false, true
	}
	for _, layout := range times {
		if t, err := time.Parse(layout, text); err == nil {
			return float64(t.UnixMilli()) / 1000 / day, true, true
		}
	}
	if parts := intervals.FindStringSubmatch(text); text != "" && parts != nil {
		for i, days := range []float64{365, 30, 1, 1.0 / 24} {
			n, _ := strconv.ParseFloat(parts[i+1], 64) // a part that is missing is 0
			value += n * days
		}
		return value, true, true
	}
	return 0, false, false
}
