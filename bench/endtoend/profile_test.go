package endtoend_test

import (
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// requestProfileRoutes requests the routes about profiles.
func (f *fixture) requestProfileRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	var picture struct{ ID string }
	f.mustDo(n, "PUT", "/profile/picture", c, object{"file": object{"data": sampleJPEG(f.t)}}, 200, &picture)
	f.mustDo(n, "PATCH", "/profile", c, object{"name": "Shop", "about": "Open today", "disappearing_seconds": 86400}, 200, nil)
	var profile struct {
		Phone, About string
		Picture      struct{ ID string }
	}
	f.mustDo(n, "GET", "/profile", c, nil, 200, &profile)
	if profile.Phone != cluster.NumberOf(c) || profile.About != "Open today" || profile.Picture.ID != picture.ID {
		f.t.Errorf("the profile is %+v, want the new text and the picture %s", profile, picture.ID)
	}
	f.mustDo(n, "DELETE", "/profile/picture", c, nil, 204, nil)
	f.mustDo(n, "PATCH", "/profile/privacy", c, object{"calls": "known"}, 200, nil)
	f.mustDo(n, "GET", "/profile/privacy", c, nil, 200, nil)

	shop := f.addPhone("Bakery")
	f.mustDo(n, "GET", "/contacts/"+shop+"/business", c, nil, 404, nil)
	f.must(f.Emulator.ChangeProfile(waitCtx(f.t), shop, server.ProfileChange{Business: &server.BusinessProfile{
		Categories: []server.BusinessCategory{{ID: "1", Name: "Bakery"}}, Timezone: "UTC",
		Hours: []server.BusinessHours{{Day: "mon", Mode: "specific_hours", Open: 540, Close: 1110}, {Day: "tue", Mode: "open_24h"}},
	}}))
	f.mustDo(n, "GET", "/contacts/"+shop+"/business", c, nil, 200, nil)
}
