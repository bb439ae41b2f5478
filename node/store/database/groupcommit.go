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
// at a time and waits for the disk each time: while one commits, the next jobs gather.
type groupCommit struct {
	db   *Client
	jobs chan *Job
	quit chan struct{}
	done chan struct{}
}

// Job is the write of one account. Either all of it is committed, or nothing.
type Job struct {
	// run runs in a transaction, and again if SQLite has rolled that back because of another job. If the caller's context ends, run may
	// outlive submit.
	Run    func(ctx context.Context) error
	single bool         // run executes a single statement, which needs no savepoint
	OnDone func()       // called once, when the job is over or withdrawn
	state  atomic.Int32 // jobWaiting, jobStarted or jobWithdrawn
	result chan error   // capacity 1
}

const (
	jobWaiting = iota
	jobStarted
	jobWithdrawn // its caller has given up before it was started
	jobAbandoned // its caller has given up later. It doesn't run once more: the account may have written something newer
)

// maxGroup limits the jobs in one transaction, and so how long they wait for its commit.
const maxGroup = 64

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
			for gathered := false; !gathered && len(jobs) < maxGroup; {
				select {
				case next := <-c.jobs:
					jobs = append(jobs, next)
				default:
					gathered = true
				}
			}
			c.commit(jobs)
			c.db.Pool.Tidy(context.Background())
		}
	}
}

// commit runs the jobs in one transaction, within the time limit of a single write. A failed job doesn't affect the others.
func (c *groupCommit) commit(jobs []*Job) {
	ctx, cancel := context.WithTimeout(context.Background(), c.db.Timeout)
	defer cancel()
	isGuarded := len(jobs) == 1
	for len(jobs) > 0 {
		results, undone := make([]error, len(jobs)), -1
		err := c.db.DoTxn(ctx, nil, func(ctx context.Context) error {
			for i, j := range jobs {
				if !j.start() {
					continue
				}
				if !isGuarded { // savepoints cost more than most jobs, which go well
					if err := CatchPanic(func() error { return j.Run(ctx) }); err != nil {
						return errUnguarded
					}
					continue
				}
				var stands bool
				if stands, results[i] = c.runIn(ctx, j, len(jobs) == 1); !stands {
					undone = i
					return results[i]
				}
			}
			return nil
		})
		if errors.Is(err, errUnguarded) {
			isGuarded = true
			continue
		}
		if undone >= 0 {
			jobs[undone].end(results[undone])
			jobs = slices.Delete(jobs, undone, undone+1)
			continue
		}
		for i, j := range jobs {
			j.end(cmp.Or(results[i], err))
		}
		return
	}
}

// errUnguarded undoes a transaction without savepoints after a job has failed, so that the jobs run once more with them.
var errUnguarded = errors.New("a job has failed")

// runIn runs a job in a transaction, and reports whether the transaction can still commit what the other jobs have written. alone means
// that there are no others.
func (c *groupCommit) runIn(ctx context.Context, j *Job, alone bool) (stands bool, err error) {
	if alone || j.single {
		err = CatchPanic(func() error { return j.Run(ctx) })
		return err == nil || !alone && !undoesAll(err), err
	}
	whole := context.WithoutCancel(ctx) // savepoints are quick, and a context that can end costs a goroutine per statement
	if _, err := c.db.Exec(whole, "SAVEPOINT job"); err != nil {
		return false, err
	}
	err = CatchPanic(func() error { return j.Run(ctx) })
	if err != nil {
		if _, failed := c.db.Exec(whole, "ROLLBACK TO job"); failed != nil { // SQLite has rolled back the whole transaction
			return false, err
		}
	}
	if _, failed := c.db.Exec(whole, "RELEASE job"); failed != nil {
		return false, cmp.Or(err, failed)
	}
	return true, err
}

// undoesAll reports whether SQLite may have rolled back the whole transaction after this error, and not just the statement. It does so
// after an interruption, and when the disk or the memory fails.
func undoesAll(err error) bool {
	var p *panicked
	return errors.As(err, &p) || FaultOf(err) == Away
}

// start reports whether the job is to run: its caller has not given up.
func (j *Job) start() bool {
	return j.state.CompareAndSwap(jobWaiting, jobStarted) || j.state.Load() == jobStarted
}

// end sends the result of a job, unless the caller gave up before it started.
func (j *Job) end(err error) {
	if j.start() || j.state.Load() == jobAbandoned {
		j.OnDone()
		j.result <- err
	}
}

// panicked carries a panic to the goroutine of the caller, which has the label of the account that caused it.
type panicked struct {
	value any
	stack []byte
}

func (p *panicked) Error() string { return fmt.Sprintf("panic: %v\n\n%s", p.value, p.stack) }

// CatchPanic returns a panic of fn as an error.
func CatchPanic(fn func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = &panicked{value: r, stack: debug.Stack()}
		}
	}()
	return fn()
}

// submit runs a job and returns its result. When ctx ends, it returns at once. A job that hasn't started by then never does; otherwise
// the outcome is unknown.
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
		var p *panicked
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
