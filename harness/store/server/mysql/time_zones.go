package mysql

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"
)

// zoneFolder has a file for each time zone, on Linux and macOS.
const zoneFolder = "/usr/share/zoneinfo"

// timeZonesSQL fills the tables that let a client name a time zone, as the servers' official images do. Debian's core
// packages lack the servers' own program for that. Each statement is one line.
func timeZonesSQL(files fs.FS) string {
	var sql strings.Builder
	ids := map[string]int{} // by the content of a file: many names stand for the same zone
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		if name == "posix" || name == "right" { // they repeat all zones
			return fs.SkipDir
		}
		data, _ := fs.ReadFile(files, name)
		zone, err := time.LoadLocationFromTZData(name, data)
		if err != nil || strings.ContainsAny(name, `'\`) { // a folder, or no zone
			return nil
		}
		if ids[string(data)] == 0 {
			ids[string(data)] = len(ids) + 1
			writeZone(&sql, len(ids), zone)
		}
		fmt.Fprintf(&sql, "INSERT IGNORE INTO mysql.time_zone_name VALUES ('%s', %d);\n", name, ids[string(data)])
		return nil
	})
	return sql.String()
}

// writeZone writes the changes of a zone within the range of TIMESTAMP.
func writeZone(sql *strings.Builder, id int, zone *time.Location) {
	var kinds, changes []string
	last := -1
	for at := time.Unix(0, 0).In(zone); at.Year() < 2038; {
		abbreviation, offset := at.Zone()
		kind := fmt.Sprintf("%d, %t, '%.8s'", offset, at.IsDST(), abbreviation)
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
		if n := slices.Index(kinds, kind); n != last {
			changes, last = append(changes, fmt.Sprintf("(%d, %d, %d)", id, at.Unix(), n)), n
		}
		_, end := at.ZoneBounds()
		if end.IsZero() {
			break
		}
		if !end.After(at) { // where a rule takes over from the listed changes, the bounds of a leap year end a day early
			end = at.Add(24 * time.Hour)
		}
		at = end
	}
	for n, kind := range kinds {
		kinds[n] = fmt.Sprintf("(%d, %d, %s)", id, n, kind)
	}
	fmt.Fprintf(sql, "INSERT INTO mysql.time_zone VALUES (%d, 'N');\n", id)
	fmt.Fprintf(sql, "INSERT INTO mysql.time_zone_transition_type VALUES %s;\n", strings.Join(kinds, ", "))
	fmt.Fprintf(sql, "INSERT INTO mysql.time_zone_transition VALUES %s;\n", strings.Join(changes, ", "))
}
