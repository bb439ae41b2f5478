package testbed

import (
	"syscall"
	"time"

	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/quantile"
)

// Millis converts a duration to milliseconds.
func Millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// Samples holds the measurements of one side, with one value per round.
type Samples struct {
	Rate, Median, P99 []float64 // operations per second; ms; ms
	CPU, StoreCPU     []float64 // ms of CPU per operation, of the process and of Postgres
	ClientCPU         []float64 // ms of CPU per operation, of this process; empty for the rival
}

// Ratios divides round by round. It skips rounds in which the divisor is 0.
func Ratios(dividends, divisors []float64) (out []float64) {
	for i := range dividends {
		if divisors[i] > 0 {
			out = append(out, dividends[i]/divisors[i])
		}
	}
	return out
}

// CPUDuring runs work and returns the ms of CPU that two groups of processes used meanwhile.
func CPUDuring(own, store []int, work func() error) (ownMS, storeMS float64, err error) {
	read := func() (ownTime, storeTime time.Duration, err error) {
		if ownTime, err = process.CPU(own...); err != nil {
			return 0, 0, err
		}
		if len(store) > 0 {
			storeTime, err = process.CPU(store...)
		}
		return ownTime, storeTime, err
	}
	own0, store0, err := read()
	if err != nil {
		return 0, 0, err
	}
	if err := work(); err != nil {
		return 0, 0, err
	}
	own1, store1, err := read()
	return Millis(own1 - own0), Millis(store1 - store0), err
}

// TotalCPU returns a side's CPU per operation, including its store's.
func TotalCPU(s Samples) []float64 {
	out := make([]float64, len(s.CPU))
	for i := range out {
		out[i] = s.CPU[i] + s.StoreCPU[i]
	}
	return out
}

// ownCPU returns the user and system time that this process has used.
func ownCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // can't fail with these arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// Add appends one round, given the latency of each operation, the round's duration, and the total CPU of the process
// and of the store. Latencies and CPU are in ms.
func (s *Samples) Add(waits []float64, seconds, cpu, store float64) {
	n := float64(len(waits))
	s.Rate = append(s.Rate, n/seconds)
	s.Median = append(s.Median, quantile.Of(waits, 0.5))
	s.P99 = append(s.P99, quantile.Of(waits, 0.99))
	s.CPU = append(s.CPU, cpu/n)
	s.StoreCPU = append(s.StoreCPU, store/n)
}
