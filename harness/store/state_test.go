package store

import (
	"maps"
	"strings"
	"testing"
)

func TestEachVersionOfATextStaysAsItWas(t *testing.T) {
	long := strings.Repeat("a", 3*pieceSize)
	texts := []string{long, long + "b", "c", "", "d" + long, long}
	state := State{}
	var versions []State
	for _, text := range texts {
		state.SetText("file", text)
		versions = append(versions, maps.Clone(state))
	}
	for i, version := range versions {
		if version.Text("file") != texts[i] {
			t.Errorf("version %d has another text", i)
		}
	}
	var sizes StateSizes
	sizes.Add(versions[0])
	sizes.Add(versions[1])
	if sizes.Bytes < len(long) || sizes.Bytes > len(long)+pieceSize {
		t.Errorf("a text of %d bytes and one more take %d", len(long), sizes.Bytes)
	}
}
