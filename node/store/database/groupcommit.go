package database

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync/atomic"
)

// groupCommit runs small writes of many accounts in one transaction. It is for a database that commits one transaction
// at a time and waits for the disk each time: during one commit, the next jobs queue up.
type groupCommit struct {
	db   *Client
	jobs chan *Job
	quit chan struct{}
	done chan struct{}
}

// Job is the write of one account. Either all of it is committed, or nothing.
type Job struct {
	// Run runs in a transaction, and runs again if that is rolled back because of another job. If the caller's context
	// ends, Run may outlive RunJob.
	Run    func(ctx context.Context) error
	single bool         // Run executes a single statement, which needs no savepoint
	OnDone func()       // called once, when the job has finished or is withdrawn
	state  atomic.Int32 // one of the job states below
	result chan error   // capacity 1
}

const (
	jobWaiting = iota
	jobStarted
	jobWithdrawn // the caller gave up before the job started
	jobAbandoned // the caller gave up later; the job isn't rerun, because the account may have written something newer
)

// maxJobsPerCommit limits the jobs in one transaction, and so how long they wait for its commit.
const maxJobsPerCommit = 64

func startGroupCommit(db *Client) *groupCommit {
	c := &groupCommit{db: db, jobs: make(chan *Job), quit: make(chan struct{}), done: make(chan struct{})}
	go c.loop()
	return c
}

func (c *groupCommit) close() {
	close(c.quit)
	<-c.done
}

func (c *groupCommit) loop() {
	defer close(c.done)
	for {
		select {
		case <-c.quit:
			return
		case first := <-c.jobs:
			jobs := []*Job{first}
			for drained := false; !drained && len(jobs) < maxJobsPerCommit; {
				select {
				case next := <-c.jobs:
					jobs = append(jobs, next)
				default:
					drained = true
				}
			}
			c.commit(jobs)
			c.db.Pool.TrimWAL(context.Background())
		}
	}
}

// commit runs the jobs in one transaction, within the time limit of a single write. A failed job doesn't affect the others.
func (c *groupCommit) commit(jobs []*Job) {
	ctx, cancel := context.WithTimeout(context.Background(), c.db.Timeout)
	defer cancel()
	useSavepoints := len(jobs) == 1
	for len(jobs) > 0 {
		results, aborted := make([]error, len(jobs)), -1
		err := c.db.DoTxn(ctx, nil, func(ctx context.Context) error {
			for i, j := range jobs {
				if !j.start() {
					continue
				}
				if !useSavepoints { // savepoints cost more than most jobs, and most jobs succeed
					if err := CatchPanic(func() error { return j.Run(ctx) }); err != nil {
						return errNeedSavepoints
					}
					continue
				}
				var intact bool
				if intact, results[i] = c.runIsolated(ctx, j, len(jobs) == 1); !intact {
					aborted = i
					return results[i]
				}
			}
			return nil
		})
		if errors.Is(err, errNeedSavepoints) {
			useSavepoints = true
			continue
		}
		if aborted >= 0 {
			jobs[aborted].finish(results[aborted])
			jobs = slices.Delete(jobs, aborted, aborted+1)
			continue
		}
		for i, j := range jobs {
			j.finish(cmp.Or(results[i], err))
		}
		return
	}
}

// errNeedSavepoints rolls back a transaction without savepoints after a job has failed, so that the jobs are rerun with
// them.
var errNeedSavepoints = errors.New("job failed without a savepoint")

// runIsolated runs a job in a transaction, and reports whether the transaction can still commit what the other jobs
// have written. alone means that there are no others.
func (c *groupCommit) runIsolated(ctx context.Context, j *Job, alone bool) (intact bool, err error) {
	if alone || j.single {
		err = CatchPanic(func() error { return j.Run(ctx) })
		return err == nil || !alone && !abortsTransaction(err), err
	}
	uncancelable := context.WithoutCancel(ctx) // savepoints are quick, and a cancelable context costs a goroutine per statement
	if _, err := c.db.Exec(uncancelable, "SAVEPOINT job"); err != nil {
		return false, err
	}
	err = CatchPanic(func() error { return j.Run(ctx) })
	if err != nil {
		if _, savepointErr := c.db.Exec(uncancelable, "ROLLBACK TO job"); savepointErr != nil { // SQLite has rolled back the whole transaction
			return false, err
		}
	}
	if _, savepointErr := c.db.Exec(uncancelable, "RELEASE job"); savepointErr != nil {
		return false, cmp.Or(err, savepointErr)
	}
	return true, err
}

// abortsTransaction reports whether SQLite may have rolled back the whole transaction after this error, and not just the statement.
// It does so after an interruption, and when the disk or the memory fails.
func abortsTransaction(err error) bool {
	var p *panicError
	return errors.As(err, &p) || Classify(err) == Unavailable
}

// start marks the job as started, and reports whether it should run. It shouldn't if its caller has given up.
func (j *Job) start() bool {
	return j.state.CompareAndSwap(jobWaiting, jobStarted) || j.state.Load() == jobStarted
}

// finish sends the result of a job, unless the caller gave up before it started.
func (j *Job) finish(err error) {
	if j.start() || j.state.Load() == jobAbandoned {
		j.OnDone()
		j.result <- err
	}
}

// panicError carries a panic to the caller's goroutine, which is labeled with the account that caused it.
type panicError struct {
	value any
	stack []byte
}

func (p *panicError) Error() string { return fmt.Sprintf("panic: %v\n\n%s", p.value, p.stack) }

// CatchPanic calls fn and converts a panic into an error.
func CatchPanic(fn func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = &panicError{value: r, stack: debug.Stack()}
		}
	}()
	return fn()
}

// submit runs a job and returns its result. If ctx ends, it returns immediately. A job that hasn't started by then
// never does; otherwise the outcome is unknown.
func (c *groupCommit) submit(ctx context.Context, j *Job) error {
	j.result = make(chan error, 1)
	if j.OnDone == nil {
		j.OnDone = func() {}
	}
	select {
	case c.jobs <- j:
	case <-ctx.Done():
		j.OnDone()
		return context.Cause(ctx)
	case <-c.done:
		j.OnDone()
		return sql.ErrConnDone
	}
	select {
	case err := <-j.result:
		var p *panicError
		if errors.As(err, &p) {
			panic(p.Error())
		}
		return err
	case <-ctx.Done():
		if j.state.CompareAndSwap(jobWaiting, jobWithdrawn) {
			j.OnDone()
		} else {
			j.state.CompareAndSwap(jobStarted, jobAbandoned)
		}
		return context.Cause(ctx)
	}
}
