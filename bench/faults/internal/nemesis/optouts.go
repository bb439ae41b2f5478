package nemesis

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	keyword        = "stop"
	optOutInterval = 2 * time.Second
)

// optOuts keeps opting new people out, through the API and with the keyword in turn.
type optOuts struct {
	fx      *harness.Fixture
	load    *workload.Load
	stopped atomic.Bool
	running errgroup.Group
	numbers map[ownership.Cliente][]string // the people who have opted out
	ignored []string                       // sends that succeeded after an acknowledged opt-out
}

func startOptOuts(ctx context.Context, fx *harness.Fixture, load *workload.Load) *optOuts {
	o := &optOuts{fx: fx, load: load, numbers: make(map[ownership.Cliente][]string)}
	o.running.Go(func() error {
		for n := 0; testkit.Sleep(ctx, optOutInterval) == nil && !o.stopped.Load(); n++ {
			account := fx.Accounts[n/2%len(fx.Accounts)]
			number := fmt.Sprintf("54911333%05d", n)
			if _, err := fx.Emulator.AddPhone(ctx, number, ""); err != nil {
				return err
			}

			optOut := o.byRequest
			if n%2 == 1 {
				optOut = o.byKeyword
			}
			if err := optOut(ctx, account, number); err != nil {
				return err
			}
			o.numbers[account] = append(o.numbers[account], number)
		}
		return nil
	})
	return o
}

func (o *optOuts) byKeyword(ctx context.Context, account ownership.Cliente, number string) error {
	_, err := o.load.Receive(ctx, workload.Message{Account: account, Phone: number, Text: keyword})
	return err
}

// byRequest adds an opt-out, and then tries once to write to the person.
func (o *optOuts) byRequest(ctx context.Context, account ownership.Cliente, number string) error {
	err := await(ctx, "the opt-out of "+number, func(ctx context.Context) (bool, string, error) {
		_, err := o.fx.Balancer.Client().AddOptOut(ctx, account, number)
		return err == nil, fmt.Sprint(err), nil
	})
	if err != nil {
		return err
	}

	if sent, err := o.fx.Balancer.Client().Send(ctx, account, cluster.Message{To: number, Text: "unwanted"}); err == nil {
		o.ignored = append(o.ignored, fmt.Sprintf("%s from account %s to %s", sent.MessageID, account, number))
	}
	return nil
}

func (o *optOuts) stop() {
	o.stopped.Store(true)
	_ = o.running.Wait() // check returns the error
}

// check records the opt-outs that were lost or ignored. Call it after stop, when the accounts have received all keywords.
func (o *optOuts) check(ctx context.Context, r *harness.Result) error {
	total := 0
	var lost []string
	for account, numbers := range o.numbers {
		listed, err := o.fx.Balancer.Client().OptOuts(ctx, account)
		if err != nil {
			return err
		}
		total += len(numbers)
		lost = append(lost, unlisted(numbers, listed)...)
	}

	r.Record("opt-outs", float64(total), "")
	r.RequireNone("lost opt-outs", lost)
	r.RequireNone("sends after an opt-out", o.ignored)
	return o.running.Wait()
}

func unlisted(numbers []string, listed []cluster.OptOut) []string {
	return slices.DeleteFunc(slices.Clone(numbers), func(number string) bool {
		return slices.ContainsFunc(listed, func(o cluster.OptOut) bool { return o.Phone == number })
	})
}
