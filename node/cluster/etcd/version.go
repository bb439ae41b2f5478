package etcd

import (
	"context"
	"errors"
	"fmt"

	"github.com/coreos/go-semver/semver"
)

// minVersion is the oldest usable release. Earlier ones may report a watch as complete before they have sent all
// events.
const minVersion = "3.5.13"

// ErrOldServer means that a member of etcd is too old.
var ErrOldServer = errors.New("upgrade etcd to " + minVersion + " or newer, one member at a time, and restart this node: " +
	"older versions can lose ownership changes")

// CheckVersions returns ErrOldServer if any member that responds is too old.
func (c *Client) CheckVersions(ctx context.Context) error {
	if c.remote == nil {
		return nil
	}
	for _, endpoint := range c.remote.Endpoints() {
		ctx, _, done := c.begin(ctx)
		status, err := c.remote.Status(ctx, endpoint)
		done()
		if err != nil {
			continue
		}
		if v, err := semver.NewVersion(status.Version); err == nil && v.LessThan(*semver.New(minVersion)) {
			return fmt.Errorf("%s runs etcd %s: %w", endpoint, status.Version, ErrOldServer)
		}
	}
	return nil
}
