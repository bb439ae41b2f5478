package etcd

import (
	"strings"
	"testing"
)

// All nodes get the secret that one of them proposed. A node with none of the cluster's secrets gets an error.
func TestNodesAgreeOnSecret(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		for _, proposal := range []string{"one", "two"} {
			if got, err := c.AgreeSecret(ctx, proposal); got != "one" || err != nil {
				t.Errorf("%s: %q, %v", proposal, got, err)
			}
		}
		for _, step := range []struct {
			mine []string
			want error
		}{
			{[]string{"a"}, nil}, {[]string{"a"}, nil}, {[]string{"b"}, ErrOtherSecret},
			{[]string{"a", "b"}, nil}, {[]string{"b", "a"}, nil}, {[]string{"b"}, nil}, {[]string{"a"}, ErrOtherSecret}, {[]string{"a", "b"}, nil},
		} {
			err := c.CompareFingerprints(ctx, step.mine)
			if step.want == nil && err != nil || step.want != nil {
				wantErr(t, strings.Join(step.mine, ","), err, step.want)
			}
		}
	})
}
