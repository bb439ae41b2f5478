package router

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

func TestInvalidProfileRequestsChangeNothing(t *testing.T) {
	t.Parallel()
	nodes := startPair(t, func(command account.Command) error {
		t.Errorf("unexpected command %+v", command)
		return nil
	})
	for _, c := range []struct{ method, path, body, names string }{
		{"PATCH", "/profile", `{}`, "at least one field"},
		{"PATCH", "/profile", `[1]`, "Body"},
		{"PATCH", "/profile", `{"status":"x"}`, "status"},
		{"PATCH", "/profile", `{"name":" "}`, "name"},
		{"PATCH", "/profile", `{"name":null}`, "name"},
		{"PATCH", "/profile", `{"name":"Two\nlines"}`, "one line"},
		{"PATCH", "/profile", `{"name":"` + strings.Repeat("ñ", 26) + `"}`, "name"},
		{"PATCH", "/profile", `{"name":"Shop","about":"` + strings.Repeat("ñ", 51) + `"}`, "about"},
		{"PATCH", "/profile", `{"about":true}`, "about"},
		{"PATCH", "/profile", `{"disappearing_seconds":60}`, "disappearing_seconds"},
		{"PATCH", "/profile", `{"disappearing_seconds":null}`, "disappearing_seconds"},
		{"PATCH", "/profile/privacy", `{}`, "at least one field"},
		{"PATCH", "/profile/privacy", `{"last":"all"}`, "last_seen"},
		{"PATCH", "/profile/privacy", `{"last_seen":"all","online":"none"}`, "online must be one of all, match_last_seen"},
		{"PATCH", "/profile/privacy", `{"picture":"contact_blacklist"}`, "picture"},
		{"PATCH", "/profile/privacy", `{"calls":null}`, "calls"},
		{"PUT", "/profile/picture", `{}`, "file"},
	} {
		got := fetch(t, c.method, "http://"+nodes[0].public+c.path, c.body, cliente)
		if got.code != 400 || !strings.Contains(got.body, "INVALID_REQUEST") || !strings.Contains(got.body, c.names) {
			t.Errorf("%s %s %s: got %d %s, want 400 that mentions %s", c.method, c.path, c.body, got.code, got.body, c.names)
		}
	}
}

func TestProfileResponses(t *testing.T) {
	t.Parallel()
	person := address.Person{Phone: "5492", LID: "92@lid"}
	nodes := startPair(t, func(command account.Command) error {
		switch c := command.(type) {
		case *account.ChangeProfile:
			if c.Change.About == nil || c.Change.DefaultTimer != nil {
				t.Errorf("got the change %+v, want an empty about text and no timer", c.Change)
				break
			}
			c.Profile = account.Profile{Person: person, Name: *c.Change.Name, About: *c.Change.About, DefaultTimer: new(0)}
		case *account.ChangePrivacy:
			c.Privacy = c.Change
		case *account.ReadBusinessProfile:
			c.Person, c.Profile.Hours = person, []account.BusinessHours{
				{Day: "mon", Mode: "specific_hours", Opens: new(time.Duration(0)), Closes: new(570 * time.Minute)}, {Day: "tue", Mode: "open_24h"},
			}
		}
		return nil
	})
	const addresses = `{"phone":"5492","lid":"92@lid","jid":"5492@s.whatsapp.net",`
	name := strings.Repeat("ñ", 25)
	for _, c := range []struct{ method, path, body, want string }{
		{"PATCH", "/profile", `{"name":" Shop ","about":null}`,
			addresses + `"name":"Shop","about":null,"picture":null,"disappearing_seconds":0}`},
		{"PATCH", "/profile", `{"name":"` + name + `","about":null}`,
			addresses + `"name":"` + name + `","about":null,"picture":null,"disappearing_seconds":0}`},
		{"PATCH", "/profile/privacy", `{"calls":"known"}`,
			`{"about":null,"calls":"known","group_add":null,"last_seen":null,"messages":null,"online":null,"picture":null,"read_receipts":null}`},
		{"GET", "/contacts/5492/business", "",
			addresses + `"description":null,"address":null,"email":null,"websites":[],"categories":[],"timezone":null,"hours":[` +
				`{"day":"mon","mode":"specific_hours","opens":"00:00","closes":"09:30"},` +
				`{"day":"tue","mode":"open_24h","opens":null,"closes":null}]}`},
	} {
		for _, node := range nodes {
			if got := fetch(t, c.method, "http://"+node.public+c.path, c.body, cliente); got.code != 200 || got.body != c.want {
				t.Errorf("%s %s: got %d %s, want %s", c.method, c.path, got.code, got.body, c.want)
			}
		}
	}
}

func TestPartlyAppliedProfileChangeListsItsFields(t *testing.T) {
	t.Parallel()
	nodes := startPair(t, func(command account.Command) error {
		switch c := command.(type) {
		case *account.ChangeProfile:
			c.Applied = []string{"about"}
		case *account.ChangePrivacy:
			c.Applied = []string{"about"}
		}
		return &account.RejectedError{Code: 403}
	})
	for _, path := range []string{"/profile", "/profile/privacy"} {
		got := fetch(t, "PATCH", "http://"+nodes[1].public+path, `{"about":"all"}`, cliente)
		if got.code != 422 || !strings.HasSuffix(got.body, `,"applied":["about"]}`) {
			t.Errorf("%s: got %d %s, want 422 with the applied field", path, got.code, got.body)
		}
	}
}
