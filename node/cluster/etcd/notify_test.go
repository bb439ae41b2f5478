package etcd

import (
	"fmt"
	"slices"
	"testing"

	"session-manager/node/lib/testwait"
)

func TestViewKeepsLatestVersionsInOrder(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c, ctx := connect(), testContext(t)
		v, err := c.Watch(ctx)
		must(t, err)
		var sent []string
		for i := range keptVersions + 2 {
			sent = append(sent, fmt.Sprint("v", i))
			must(t, c.Notify(ctx, "topic", sent[i]))
		}
		testwait.Eventually(t, "the view has the latest versions", func() bool { return slices.Equal(v.NotifiedVersions("topic"), sent[2:]) })
		if got, want := unwatched(t, connect()).NotifiedVersions("topic"), sent[len(sent)-1:]; !slices.Equal(got, want) {
			t.Errorf("a new view has the versions %v, want %v", got, want)
		}
	})
}
