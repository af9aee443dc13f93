package serial

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// fact is a row or an answer: a label with what is compared literally, and the generated values in their places.
type fact struct {
	label   string
	values  []string
	numbers []numbered
}

// sameStructure is isomorphic for facts without numbers.
func sameStructure(a, b []fact) bool {
	return len(a) == len(b) && match(a, b, map[string]int{}, map[string]int{})
}

// match refines colors: values of one color have the same surroundings so far. Where several values keep one color, it tries each pair of them. A color
// is a number that both sides share.
func match(a, b []fact, colorsA, colorsB map[string]int) bool {
	for classes := -1; ; {
		palette := map[string]int{}
		shapeA, nextA := refine(a, colorsA, palette)
		shapeB, nextB := refine(b, colorsB, palette)
		if !slices.Equal(shapeA, shapeB) {
			return false
		}
		colorsA, colorsB = nextA, nextB
		if len(palette) == classes {
			break
		}
		classes = len(palette)
	}
	byColor := map[int][]string{}
	for _, value := range slices.Sorted(maps.Keys(colorsA)) {
		byColor[colorsA[value]] = append(byColor[colorsA[value]], value)
	}
	for _, color := range slices.Sorted(maps.Keys(byColor)) {
		if len(byColor[color]) == 1 {
			continue
		}
		one := maps.Clone(colorsA)
		one[byColor[color][0]] = -1
		for _, value := range slices.Sorted(maps.Keys(colorsB)) {
			if colorsB[value] != color {
				continue
			}
			other := maps.Clone(colorsB)
			other[value] = -1
			if match(a, b, one, other) {
				return true
			}
		}
		return false
	}
	return true
}

// refine gives each value a color that follows from its old one and from the facts in which it stands. shape describes all facts, in no order.
func refine(facts []fact, colors, palette map[string]int) (shape []string, next map[string]int) {
	places := map[string][]string{}
	for _, f := range facts {
		var text strings.Builder
		text.WriteString(f.label)
		for _, value := range f.values {
			fmt.Fprintf(&text, "\n%d %d", colors[value], slices.Index(f.values, value))
		}
		shape = append(shape, text.String())
		for i, value := range f.values {
			places[value] = append(places[value], fmt.Sprint(i, text.String()))
		}
	}
	slices.Sort(shape)
	next = map[string]int{}
	for _, value := range slices.Sorted(maps.Keys(places)) {
		slices.Sort(places[value])
		surroundings := fmt.Sprintf("%d\n%q", colors[value], places[value])
		if _, known := palette[surroundings]; !known {
			palette[surroundings] = len(palette) + 1
		}
		next[value] = palette[surroundings]
	}
	return shape, next
}
