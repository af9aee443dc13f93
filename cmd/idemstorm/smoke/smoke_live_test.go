//go:build live

package smoke_test

import (
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

func TestACurlLinePassesACorrectService(t *testing.T) {
	expect(t, project(t), test("none", "--curl", curlLine), 0, `✓ POST /payments`)
}

func TestARecordingFindsARace(t *testing.T) {
	dir := project(t)
	if err := testbinary.BuildService("testdata/client", filepath.Join(dir, "client")); err != nil {
		t.Fatal(err)
	}
	expect(t, dir, test("mutex", "--record", "./client"), 1, `✗ POST /payments:? +two at once`)
}
