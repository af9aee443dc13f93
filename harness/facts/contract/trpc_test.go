package contract

import "testing"

func TestAStreamOfTRPCIsReadByTheStatusInIt(t *testing.T) {
	const head, failure = `{"0":[[0],[null,0,0]]}`, `[0,0,[[{"error":{"code":-32603,"data":{"httpStatus":500}}}]]]`
	c := Contract{Meanings: Meanings{Undeclared: ByControls}}
	for body, want := range map[string]int{
		head + "\n" + failure + "\n":                             500,
		`{"json":` + head + "}\n" + `{"json":` + failure + "}\n": 500,
		`{"0":[],"1":[]}` + "\n" + failure:                       200,
		head + "\n" + `[2,0,[[{"httpStatus":500}]]]`:             200,
	} {
		if got := c.Read(Received{Status: 200, Body: []byte(body)}).Status; got != want {
			t.Errorf("%s is read as %d", body, got)
		}
	}
}
