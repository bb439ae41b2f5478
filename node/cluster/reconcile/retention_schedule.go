package reconcile

import (
	"context"
	"slices"
	"time"
)

const (
	// After a step, the cleanup pauses for pauseFactor times as long as the step took, to leave the database to sends. maxPause lets it keep
	// up with a slow database, which is Postgres, where sends don't wait for it.
	pauseFactor = 2
	maxPause    = 50 * time.Millisecond
	stepTimeout = 10 * time.Second
)

// job deletes one kind of data in regular passes. A pass consists of steps, and lasts until nothing is left.
type job struct {
	table    string        // the label in metrics
	interval time.Duration // between the starts of two passes; a multiple of cleanInterval
	// step deletes one batch, and reports whether the pass must continue. After an error, the pass continues at the next tick.
	step func(ctx context.Context) (deleted int64, more bool, err error)

	wait   time.Duration // until the next pass is due; negative if the current pass is delaying it
	inPass bool
}

// InitMetrics creates the series of each table. Call it before the node is ready, because an alert on a missing series never fires.
func (r *Retention) InitMetrics() { r.reportDelays(r.jobs()) }

// Run cleans until ctx ends. Jobs take their steps in turn, so that a backlog or a failure in one table doesn't hold up the others.
func (r *Retention) Run(ctx context.Context) {
	tick := time.NewTicker(cleanInterval)
	defer tick.Stop()
	jobs := r.jobs()
	var queue []*job            // the jobs that wait for their next step
	var paused <-chan time.Time // fires when the next step may start; nil until the next tick if there is none
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			queue = r.startPasses(jobs, queue)
			r.reportDelays(jobs)
			if paused == nil {
				paused = time.After(0)
			}
		case <-paused:
			if len(queue) == 0 || !r.isCleaner() {
				queue, paused = nil, nil
				continue
			}
			start, j := time.Now(), queue[0]
			if queue = queue[1:]; r.takeStep(ctx, j) {
				queue = append(queue, j)
			}
			paused = time.After(min(pauseFactor*time.Since(start), maxPause))
		}
	}
}

// startPasses advances the jobs by one tick, and appends those that have work to the queue.
func (r *Retention) startPasses(jobs, queue []*job) []*job {
	isCleaner := r.isCleaner()
	for _, j := range jobs {
		j.wait -= cleanInterval
		switch {
		case !isCleaner && (j.inPass || j.wait <= 0): // due as soon as this node cleans
			j.inPass, j.wait, queue = false, 0, nil
		case !j.inPass && j.wait <= 0:
			j.inPass, j.wait = true, j.interval
		}
		if j.inPass && !slices.Contains(queue, j) {
			queue = append(queue, j)
		}
	}
	return queue
}

// reportDelays sets the gauge that shows whether the cleanup keeps up.
func (r *Retention) reportDelays(jobs []*job) {
	delays := make(map[string]time.Duration)
	for _, j := range jobs {
		delays[j.table] = max(delays[j.table], -j.wait)
	}
	for table, delay := range delays {
		r.Metrics.behind.WithLabelValues(table).Set(delay.Seconds())
	}
}

// takeStep runs one step of a job, and reports whether another should follow before the next tick.
func (r *Retention) takeStep(ctx context.Context, j *job) bool {
	stepCtx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	deleted, more, err := j.step(stepCtx)
	r.Metrics.cleaned.WithLabelValues(j.table).Add(float64(deleted))
	if err != nil {
		if ctx.Err() == nil {
			r.Log.Warn("database cleanup failed; retrying", "table", j.table, "err", err)
		}
		return false
	}
	j.inPass = more
	return more
}
