package router

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// fakePlans responds to a change of a plan, but stores nothing.
type fakePlans struct{}

func (fakePlans) Plan(context.Context, ownership.Cliente) (account.Plan, error) {
	return account.Plan{}, nil
}

func (fakePlans) SuspendedAccounts(context.Context) ([]ownership.Cliente, error) { return nil, nil }

func (fakePlans) FirstExpiry(context.Context, ownership.Cliente) (time.Time, error) {
	return time.Time{}, nil
}

func (fakePlans) ChangePlan(
	_ context.Context, _ ownership.Cliente, change func(*account.Plan),
) (account.Plan, error) {
	var plan account.Plan
	change(&plan)
	return plan, nil
}
