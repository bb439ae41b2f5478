package call

import (
	"context"
	"testing"

	"session-manager/node/account"
)

func TestNewTablePanicsOnDuplicates(t *testing.T) {
	owner := func(context.Context, *Request, account.Session) Response { return NoContent }
	for name, list := range map[string][]Action{
		"number":         {{Route: "GET /a", Number: 7, Owner: owner}, {Route: "GET /b", Number: 7, Owner: owner}},
		"missing number": {{Route: "GET /a", Owner: owner}, {Route: "GET /b", Owner: owner}},
		"route":          {{Route: "GET /a"}, {Route: "GET /a"}},
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("NewTable accepted a duplicate")
				}
			}()
			NewTable(list)
		})
	}
}
