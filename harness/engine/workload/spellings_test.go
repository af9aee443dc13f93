package workload

import "testing"

func TestWhiteSpaceStaysOutsideOfStrings(t *testing.T) {
	got := spacedOut(`{"to":"users:12","note":"a \"{b}:\" \\","n":{"m":1}}`)
	want := " \n{ \"to\" :\r\n \"users:12\",\"note\" :\r\n " + `"a \"{b}:\" \\"` + ",\"n\" :\r\n { \"m\" :\r\n 1\t}\t}\n"
	if got != want {
		t.Errorf("got %q\nwant %q", got, want)
	}
}
