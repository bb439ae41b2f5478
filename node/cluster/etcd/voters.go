package etcd

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
)

// voterTimeout is the time limit for connecting to a member of etcd and getting its response.
const voterTimeout = 2 * time.Second

// Voter is a voting member of etcd.
type Voter struct {
	Name    string
	Healthy bool // it responds to this node, and is connected to a majority
}

// Voters asks etcd's members for their health, and returns them by name. It returns nil if none is healthy, and for a local.Authority.
func (c *Client) Voters(ctx context.Context) (voters []Voter) {
	if c.remote == nil {
		return nil
	}

	endpoints := c.remote.Endpoints()
	responses := c.listMembers(ctx, endpoints)
	if len(responses) == 0 {
		return nil
	}
	members := slices.DeleteFunc(responses[0].Members, (*etcdserverpb.Member).GetIsLearner)

	if len(endpoints) < len(members) { // such as one address for all members
		var advertised []string
		for _, m := range members {
			advertised = append(advertised, m.ClientURLs...)
		}
		responses = append(responses, c.listMembers(ctx, advertised)...)
	}

	healthy := make(map[uint64]bool)
	for _, r := range responses {
		healthy[r.Header.GetMemberId()] = true
	}
	for _, m := range members {
		name := cmp.Or(m.Name, strconv.FormatUint(m.ID, 16)) // a member has no name until its first start
		voters = append(voters, Voter{Name: name, Healthy: healthy[m.ID]})
	}
	slices.SortFunc(voters, func(a, b Voter) int { return cmp.Compare(a.Name, b.Name) })
	return voters
}

// listMembers requests the member list from all endpoints concurrently, and returns the successful responses. The request needs a
// majority, but no permissions.
func (c *Client) listMembers(ctx context.Context, endpoints []string) []*etcdserverpb.MemberListResponse {
	ctx, cancel := context.WithTimeout(ctx, voterTimeout)
	defer cancel()

	responses := make([]*etcdserverpb.MemberListResponse, len(endpoints))
	var requests sync.WaitGroup
	for i, endpoint := range endpoints {
		requests.Go(func() {
			conn, err := c.remote.Dial(endpoint)
			if err != nil {
				return
			}
			defer conn.Close()

			responses[i], _ = etcdserverpb.NewClusterClient(conn).MemberList(ctx, &etcdserverpb.MemberListRequest{Linearizable: true})
		})
	}
	requests.Wait()
	return slices.DeleteFunc(responses, func(r *etcdserverpb.MemberListResponse) bool { return r == nil })
}
