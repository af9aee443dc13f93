package quick

import (
	"log"
	"os"
	"time"
)

// With STARTS_IN, a start takes so long that crash points go on in a spare process. That one rejects retries meanwhile.

func startSlowly() {
	dir := os.Getenv("STARTS_IN")
	if dir == "" {
		return
	}
	mark, err := os.MkdirTemp(dir, "starting")
	if err != nil {
		log.Fatal(err)
	}
	time.Sleep(2100 * time.Millisecond)
	if err := os.Remove(mark); err != nil {
		log.Fatal(err)
	}
}

func anotherStarts() bool {
	dir := os.Getenv("STARTS_IN")
	if dir == "" {
		return false
	}
	marks, _ := os.ReadDir(dir)
	return len(marks) > 0
}
