package sessions

import (
	"syscall"
	"time"

	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/quantile"
)

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// side is what one of the two has done, a value a round.
type side struct {
	rate, median, p99 []float64 // texts a second, ms, ms
	cpu, store        []float64 // ms of CPU of the process, and of Postgres, per piece of work
	callers           []float64 // ms of CPU of this process, likewise; the rival has none
}

// ratios divides round by round. It skips rounds in which the divisor is 0.
func ratios(above, below []float64) (out []float64) {
	for i := range above {
		if below[i] > 0 {
			out = append(out, above[i]/below[i])
		}
	}
	return out
}

// spent runs work and returns the CPU that two groups of processes have used meanwhile.
func spent(own, store []int, work func() error) (ownMS, storeMS float64, err error) {
	read := func() (a, b time.Duration, err error) {
		if a, err = process.CPU(own...); err != nil {
			return 0, 0, err
		}
		if len(store) > 0 {
			b, err = process.CPU(store...)
		}
		return a, b, err
	}
	own0, store0, err := read()
	if err != nil {
		return 0, 0, err
	}
	if err := work(); err != nil {
		return 0, 0, err
	}
	own1, store1, err := read()
	return ms(own1 - own0), ms(store1 - store0), err
}

// sums returns the CPU of a side, with its store's.
func sums(s side) []float64 {
	out := make([]float64, len(s.cpu))
	for i := range out {
		out[i] = s.cpu[i] + s.store[i]
	}
	return out
}

// ownCPU returns the user and system time that this process has used.
func ownCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // which cannot fail
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func (s *side) add(waits []float64, seconds, cpu, store float64) {
	n := float64(len(waits))
	s.rate = append(s.rate, n/seconds)
	s.median = append(s.median, quantile.Of(waits, 0.5))
	s.p99 = append(s.p99, quantile.Of(waits, 0.99))
	s.cpu = append(s.cpu, cpu/n)
	s.store = append(s.store, store/n)
}
