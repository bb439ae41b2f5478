package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"
)

// pollInterval is how often move and drain check whether they have taken effect.
const pollInterval = 200 * time.Millisecond

type moveCmd struct {
	Cliente uint64 `arg:"" name:"account"`
	To      string
	Undo    bool
	Wait    time.Duration `default:"30s"`
	remote
}

// Run requests the move and waits for it to complete.
func (c *moveCmd) Run(ctx context.Context, s streams) error {
	if (c.To == "") == !c.Undo || c.Cliente == 0 {
		return usageError{fmt.Errorf("move: expected a positive account ID, and either --to NODE or --undo")}
	}
	owner := fmt.Sprintf("/owners/%d", c.Cliente)
	if c.Undo {
		return c.do(ctx, http.MethodDelete, owner+"/target", nil, nil)
	}
	body, err := json.Marshal(map[string]string{"node": c.To})
	if err != nil {
		return err
	}
	if err := c.do(ctx, http.MethodPut, owner+"/target", body, nil); err != nil {
		return err
	}
	return pollUntil(ctx, c.Wait, func() (bool, string, error) {
		var current struct {
			Owner *string `json:"owner"`
		}
		if err := c.get(ctx, owner, &current); err != nil {
			return false, err.Error(), nil
		}
		if current.Owner == nil {
			return false, fmt.Sprintf("account %d is not running and will move on its next request", c.Cliente), nil
		}
		if *current.Owner != c.To {
			return false, fmt.Sprintf("account %d is still on %s", c.Cliente, *current.Owner), nil
		}
		_, err := fmt.Fprintf(s.out, "Account %d is on %s.\n", c.Cliente, c.To)
		return true, "", err
	})
}

type drainCmd struct {
	Node string `arg:""`
	Undo bool
	Yes  bool          `env:"-"`
	Wait time.Duration `default:"60s"`
	remote
}

// Run requests the drain and waits until the node owns no accounts.
func (c *drainCmd) Run(ctx context.Context, s streams) error {
	if c.Undo {
		return c.do(ctx, http.MethodDelete, "/drains/"+c.Node, nil, nil)
	}

	if !c.Yes && canAsk(s) {
		if err := c.confirmIfLast(ctx, os.Stdin, s.err); err != nil {
			return err
		}
	}

	var accepted struct {
		Warning string `json:"warning"`
	}
	if err := c.do(ctx, http.MethodPut, "/drains/"+c.Node, nil, &accepted); err != nil {
		return err
	}
	if accepted.Warning != "" {
		fmt.Fprintln(s.err, "session-manager: warning:", accepted.Warning)
	}

	return pollUntil(ctx, c.Wait, func() (bool, string, error) {
		var cluster struct {
			Nodes []struct {
				Name  string `json:"name"`
				Owned int    `json:"owned"`
			} `json:"nodes"`
		}
		if err := c.get(ctx, "/cluster", &cluster); err != nil {
			return false, err.Error(), nil
		}
		for _, n := range cluster.Nodes {
			if n.Name == c.Node && n.Owned > 0 {
				return false, fmt.Sprintf("%s still has %d accounts", c.Node, n.Owned), nil
			}
		}
		_, err := fmt.Fprintf(s.out, "%s has no accounts.\n", c.Node)
		return true, "", err
	})
}

// confirmIfLast asks before the drain of a running node whose accounts no other node would take. It returns an error if the user declines.
func (c *drainCmd) confirmIfLast(ctx context.Context, in io.Reader, out io.Writer) error {
	var cluster clusterStatus
	if err := c.get(ctx, "/cluster", &cluster); err != nil {
		return err
	}

	takesAccounts := func(other string) bool { return other != c.Node && !slices.Contains(cluster.Drained, other) }
	if !cluster.hasNode(c.Node) || slices.ContainsFunc(cluster.Ring.Members, takesAccounts) {
		return nil
	}

	if !ask(ctx, in, out, fmt.Sprintf("No other node accepts accounts, so those of %s will go offline. Drain it anyway?", c.Node)) {
		return errors.New("the node was not drained")
	}
	return nil
}

// pollUntil calls check until it reports done or fails, for at most timeout. With a timeout of 0 it returns
// immediately.
func pollUntil(ctx context.Context, timeout time.Duration, check func() (done bool, status string, err error)) error {
	if timeout == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		done, status, err := check()
		if done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("stopped waiting after %v, but the request remains in effect: %s", timeout, status)
		case <-time.After(pollInterval):
		}
	}
}
