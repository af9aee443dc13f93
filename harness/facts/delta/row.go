package delta

import (
	"cmp"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Path leads to one value of a row.
type Path struct {
	Column  string
	Inner   string // the members and indexes inside the column, such as ".wallet.coins"; "" for the column itself
	Element bool   // the path leads through an array, as ".lines.0.price" does
	Length  bool   // the value is the length of an array, and Inner ends with ".length"
}

// String joins the parts with dots, such as "profile.wallet.coins". At and With take this form.
func (p Path) String() string { return p.Column + p.Inner }

func (p Path) compare(other Path) int {
	return cmp.Or(cmp.Compare(p.Column, other.Column), cmp.Compare(p.Inner, other.Inner))
}

func (p Path) below(name string) Path {
	p.Inner += "." + name
	return p
}

// Row has the text of each single value of a row, and the length of each array. NULL has no entry.
type Row map[Path]string

// Null stands for a value that is NULL or missing.
const Null = "\x00"

// Flatten takes a row apart, also the JSON in its texts. It returns nil for no row.
// A single value, such as the answer 17, has the empty path.
func Flatten(row []byte) Row {
	if len(row) == 0 {
		return nil
	}
	flat, whole := Row{}, Read(row)
	if !whole.IsDocument() {
		flat.add(Path{}, whole, 0)
	}
	for column, value := range whole.Members {
		flat.add(Path{Column: column}, value, 0)
	}
	return flat
}

// rangeText matches a range as PostgreSQL writes it, such as [3,7).
var rangeText = regexp.MustCompile(`^[\[(]"?([^",]*)"?,"?([^",]*)"?[\])]$`)

const lengthName = "length"

func (r Row) add(at Path, value Node, depth int) {
	value = value.Unwrap()
	switch {
	case value.IsNull():
	case value.IsObject() && depth < Deepest:
		for name, member := range value.Members {
			r.add(at.below(name), member, depth+1)
		}
	case value.IsArray() && depth < Deepest:
		length, count := at.below(lengthName), 0
		length.Length, at.Element = true, true
		for index, element := range value.Members {
			r.add(at.below(index), element, depth+1)
			count++
		}
		r[length] = strconv.Itoa(count)
	case value.IsText() && rangeText.MatchString(value.String()):
		ends := rangeText.FindStringSubmatch(value.String())
		r[at.below("lower")], r[at.below("upper")] = ends[1], ends[2]
	default:
		r[at] = value.String()
	}
}

// Text is the value at a path, or Null.
func (r Row) Text(at Path) string {
	text, found := r[at]
	if !found {
		return Null
	}
	return text
}

// Paths lists the paths of the row, sorted.
func (r Row) Paths() []Path { return slices.SortedFunc(maps.Keys(r), Path.compare) }

// Numbers has the numbers of a row by their paths, such as 7 for "item.stock". Lengths has the lengths of its arrays.
func Numbers(row []byte) map[string]float64 {
	numbers := map[string]float64{}
	for path, value := range Read(row).Leaves {
		if n, ok := Number(value.String()); ok {
			numbers[path] = n
		}
	}
	return numbers
}

// Lengths has the length of each array of a row that is not empty, by its path. It also finds an array whose elements
// a store lists as columns: "guests.0.name" and "guests.1.name" give 2 for "guests".
func Lengths(row []byte) map[string]float64 {
	return LengthsAmong(maps.Keys(maps.Collect(Read(row).Walk)))
}

// LengthsAmong is Lengths for the paths of a row's values.
func LengthsAmong(all iter.Seq[string]) map[string]float64 {
	paths := map[string]bool{}
	for path := range all {
		for end := len(path); end > 0; end = strings.LastIndexByte(path[:end], '.') {
			paths[path[:end]] = true
		}
	}
	lengths := map[string]float64{}
	for path := range paths {
		for n := 0; paths[path+"."+strconv.Itoa(n)]; n++ {
			lengths[path]++
		}
	}
	return lengths
}
