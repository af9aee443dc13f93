package packed

import (
	"math"
	"runtime"
	"slices"
	"testing"
)

func TestRowsComeBackAsTheyWereAdded(t *testing.T) {
	want := [][]int64{{1, -5}, {math.MaxInt64, 0}, {math.MinInt64, 7}, {3, 7}}
	var rows Rows
	for _, row := range want {
		rows.Add(row...)
	}
	var got [][]int64
	for row := range rows.All() {
		got = append(got, slices.Clone(row))
	}
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAListStaysOnlyWhileOneOfItsValuesIsUsed(t *testing.T) {
	var list Unpacked[int]
	times := 0
	unpack := func() []int {
		times++
		return make([]int, 1000)
	}
	last := &list.Get(unpack)[999]
	runtime.GC()
	if last != &list.Get(unpack)[999] {
		t.Error("a value that is in use has moved")
	}
	runtime.GC()
	if list.Get(unpack); times != 2 {
		t.Errorf("it was unpacked %d times, want 2", times)
	}
}
