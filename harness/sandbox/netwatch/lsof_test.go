package netwatch

import (
	"maps"
	"slices"
	"testing"
)

func TestOnlyOutgoingConnectionsOfLsofArePeers(t *testing.T) {
	const out = "p41\nf3\nn*:3000\nf4\nn[::1]:50000->[::1]:6379\n" +
		"f5\nn127.0.0.1:3000->127.0.0.1:50001\nf6\nn127.0.0.1:50002->127.0.0.1:3000\nf7\nn*:*\n" +
		"f8\nn127.0.0.1:50003->127.0.0.1:50004\nf9\nn127.0.0.1:50004->127.0.0.1:50003\n"
	found := slices.Collect(maps.Values(outgoing(parseLsof(out)[41])))
	if !slices.Equal(found, []string{"127.0.0.1:6379"}) {
		t.Error(found)
	}
}

func TestLsofGivesTheFolderOfEachProcess(t *testing.T) {
	got := parseLsofProcesses("p41\nR1\ncCode Helper\nfcwd\nn/Users/me/my shop\np42\nR41\ncnode\nfcwd\nn/\n")
	if want := (map[int]running{41: {1, "Code Helper", "/Users/me/my shop"}, 42: {41, "node", "/"}}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
