package idempotency

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// ErrOutcomeUnknown is returned when the commit was sent but not answered. The transaction may have committed.
var ErrOutcomeUnknown = errors.New("the outcome of the commit is unknown")

// Attempt is one run of an action. Claim is nil for a request without a key.
type Attempt struct {
	Request   *Request
	Claim     *Claim
	Completer Completer
	Auditor   Auditor
}

// Executor runs an attempt's action. It returns a nil error only if everything is committed.
type Executor interface {
	Execute(ctx context.Context, a *Attempt) (Response, error)
}

// TxExecutor runs action, audit and completion in one transaction, and never twice (contract section 6.2, 6.4).
type TxExecutor struct {
	Pool *pgxpool.Pool
}

// businessTx is a transaction that may not have begun yet.
type businessTx interface {
	Tx
	commit(ctx context.Context) error
	rollback(ctx context.Context)
}

// Execute implements Executor.
func (e *TxExecutor) Execute(ctx context.Context, a *Attempt) (Response, error) {
	var tx businessTx = &lazyTx{pool: e.Pool}
	if a.Claim != nil && a.Claim.Tx != nil {
		tx = claimTx{a.Claim.Tx}
	}
	defer tx.rollback(ctx) // does nothing after a commit
	req := a.Request
	req.ExecutionID = uuid.New()
	req.Later = &pgx.Batch{}
	resp, err := runAction(ctx, tx, req)
	if err != nil {
		return resp, err
	}
	if resp.Audit != nil {
		a.Auditor.Business(req.Later, req, &resp)
	}
	if a.Claim != nil {
		a.Completer.Complete(req.Later, a.Claim, req, &resp)
	}
	if req.Later.Len() > 0 {
		if err := tx.SendBatch(ctx, req.Later).Close(); err != nil {
			return Response{}, fmt.Errorf("write effects and completion: %w", err)
		}
	}
	return resp, tx.commit(ctx)
}

// failedAnswer is the error of an action that answered 400 or above. The client gets the answer, and the transaction is rolled back.
type failedAnswer struct{ resp Response }

func (f *failedAnswer) Error() string { return fmt.Sprintf("action answered %d", f.resp.Status) }

// panicError is the error of an action that panicked.
type panicError struct {
	value any
	stack []byte
}

func (p *panicError) Error() string { return fmt.Sprintf("action panicked: %v\n%s", p.value, p.stack) }

// runAction returns an error also when the action panics or answers 400 or above.
func runAction(ctx context.Context, tx Tx, req *Request) (resp Response, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = &panicError{value: v, stack: debug.Stack()}
		}
	}()
	resp, err = req.Route.Action(ctx, tx, req)
	if err == nil && resp.Status >= http.StatusBadRequest {
		err = &failedAnswer{resp}
	}
	return resp, err
}

// commitError wraps the error of a commit in ErrOutcomeUnknown, unless the database reported a rollback or the commit was never sent: any other
// error can mean that only the answer was lost.
func commitError(err error) error {
	var pgErr *pgconn.PgError
	if errors.As(err, &pgErr) {
		switch {
		case IsSerializationFailure(err), len(pgErr.Code) == 5 && pgErr.Code[:2] == "23":
			return fmt.Errorf("commit: %w", err)
		}
	}
	if pgconn.SafeToRetry(err) {
		return fmt.Errorf("commit was not sent: %w", err)
	}
	return fmt.Errorf("commit: %w: %w", ErrOutcomeUnknown, err)
}
