//go:build live

package duties_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

const (
	giver      = "6f1d2c0a-83b4-4e57-9a10-c2d94b7e5f31"
	otherGiver = "e4a75b19-c0d6-48f3-b527-09c8d1e6a47c"

	postGift     = `--curl=curl localhost:3000/gifts -H Idempotency-Key:1 `
	toReceiver   = `"to": "b08e97d3-15fa-4c62-8d4b-7a3e60f1c9a8", "credit": 30`
	giftByID     = postGift + `--json '{"from": "` + giver + `", ` + toReceiver + `}'`
	giftOfReader = postGift + `-H X-Reader:` + giver + ` --json '{` + toReceiver + `}'`

	lostCredit = "two different requests: purses.credit"
)

func TestALockOnOneRowHidesNoMissingLockOnAnother(t *testing.T) {
	newProject(t, "BROKEN=1").test(giftByID, 1, lostCredit)
}

func TestAHarmlessReadBehindAnotherLockPasses(t *testing.T) {
	newProject(t, "BROKEN=").passesWithin(giftByID, "a request with another from")
}

func TestAnOverwrittenRowDoesNotPassWithoutASecondUser(t *testing.T) {
	p := newProject(t, "BROKEN=1")
	p.test(giftOfReader, 5, "two requests with different locks on one row of purses.credit")
	saved, err := os.ReadFile(filepath.Join(p.dir, "idemstorm.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	p.add("users.yaml", regexp.MustCompile(`X-Reader: .*`).ReplaceAllString(string(saved), ""))
	p.add("users.yaml", "users: [{name: ann, headers: {X-Reader: "+giver+"}}, {name: ben, headers: {X-Reader: "+otherGiver+"}}]\n")
	p.run(1, lostCredit, "test", "--downloads=false", "users.yaml")
}

func TestAGuardedReadThatNoRivalReachesIsOnlyNamed(t *testing.T) {
	t.Parallel()
	for _, guard := range []string{"GUARD=", "GUARD=version", "GUARD=both"} {
		t.Run(guard, func(t *testing.T) {
			newProject(t, guard).passesWithin(giftOfReader, "but not the lock that they take before they read it")
		})
	}
}
