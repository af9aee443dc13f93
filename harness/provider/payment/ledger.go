package payment

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

const ledgerFile = "ledger.jsonl"

// Charge is one line of the ledger: money taken once.
type Charge struct {
	ID          string    `json:"id"`
	Key         string    `json:"key,omitempty"` // the forwarded Idempotency-Key
	UserID      int64     `json:"user_id"`
	AmountCents int64     `json:"amount_cents"`
	Plan        string    `json:"plan"`
	OperationID string    `json:"operation_id,omitempty"`
	At          time.Time `json:"at"` // the provider's clock, UTC
}

// ledger is an append-only file of charges.
type ledger struct {
	mu    sync.Mutex
	file  *os.File
	size  int64 // bytes of whole lines
	count int   // charges in them
}

// openLedger opens the ledger in dir and returns the charges that it already holds. A
// crash can leave an unfinished last line, of a charge that was never acknowledged:
// openLedger removes it.
func openLedger(dir string) (*ledger, []Charge, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, nil, fmt.Errorf("create the folder of the ledger: %w", err)
	}
	file, err := os.OpenFile(filepath.Join(dir, ledgerFile), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, nil, fmt.Errorf("open the ledger: %w", err)
	}
	var charges []Charge
	var size int64
	if err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		err = fmt.Errorf("another provider uses it: %w", err)
	} else if charges, size, err = parse(file); err == nil {
		err = file.Truncate(size)
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("open the ledger %s: %w", file.Name(), err), file.Close())
	}
	return &ledger{file: file, size: size, count: len(charges)}, charges, nil
}

// parse reads the whole lines and returns how many bytes they take. It ignores what
// follows the last line feed.
func parse(from io.Reader) (charges []Charge, size int64, err error) {
	reader := bufio.NewReader(from)
	for {
		line, err := reader.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return charges, size, nil
		}
		if err != nil {
			return nil, 0, err
		}
		var charge Charge
		if err := json.Unmarshal(line, &charge); err != nil {
			return nil, 0, fmt.Errorf("line %d: %w", len(charges)+1, err)
		}
		charges = append(charges, charge)
		size += int64(len(line))
	}
}

// add numbers the charge and returns it once it is on disk.
func (l *ledger) add(charge Charge) (Charge, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	charge.ID = fmt.Sprintf("ch_%06d", l.count+1)
	line, err := json.Marshal(charge)
	if err != nil {
		return Charge{}, fmt.Errorf("write charge %s: %w", charge.ID, err)
	}
	line = append(line, '\n')
	if _, err = l.file.Write(line); err == nil {
		err = l.file.Sync()
	}
	if err != nil {
		err = errors.Join(err, l.file.Truncate(l.size)) // what was written of the line must not stay
		return Charge{}, fmt.Errorf("write charge %s: %w", charge.ID, err)
	}
	l.size += int64(len(line))
	l.count++
	return charge, nil
}

// read returns the charges as they are on disk.
func (l *ledger) read() ([]Charge, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	file, err := os.Open(l.file.Name())
	if err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	defer file.Close()
	charges, _, err := parse(file)
	if err != nil {
		return nil, fmt.Errorf("read the ledger %s: %w", file.Name(), err)
	}
	return charges, nil
}

func (l *ledger) close() error { return l.file.Close() }
