package endtoend_test

import (
	"slices"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// requestCommunityRoutes requests the routes for communities, and checks their effect on the emulator.
func (f *fixture) requestCommunityRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	var community, inside, outside struct{ ID string }
	f.mustDo(n, "POST", "/groups", c, object{"subject": "School", "is_community": true}, 201, &community)
	f.mustDo(n, "POST", "/groups", c, object{"subject": "Year 1", "community": community.ID}, 201, &inside)
	f.mustDo(n, "POST", "/groups", c, object{"subject": "Year 2", "participants": []string{f.ana}}, 201, &outside)
	path := "/groups/" + community.ID + "/subgroups"
	f.mustDo(n, "PUT", path+"/"+outside.ID, c, nil, 204, nil)
	f.mustDo(n, "DELETE", path+"/"+inside.ID, c, nil, 204, nil)
	f.mustDo(n, "GET", path+"?limit=1", c, nil, 200, nil)
	f.mustDo(n, "GET", "/groups/"+inside.ID+"/subgroups", c, nil, 422, nil)
	got, err := f.Emulator.Group(waitCtx(f.t), community.ID)
	f.must(err)
	if !slices.Equal(got.Subgroups[1:], []string{outside.ID}) {
		f.t.Errorf("the community has the groups %q, want its announcement group and %s", got.Subgroups, outside.ID)
	}

	other, err := f.Emulator.AddCommunity(waitCtx(f.t), "Club", cluster.NumberOf(c))
	f.must(err)
	f.mustDo(n, "PUT", "/groups/"+other+"/subgroups/"+outside.ID, c, nil, 409, nil)
}
