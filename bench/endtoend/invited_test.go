package endtoend_test

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestInvitedAccountIsListedUntilItIsLinked(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	keys := cluster.NewKeyFile(built.Dir(t), t.TempDir())
	admin, err := keys.AddOperator(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	tenant, err := keys.Add(t.Context(), "filed", "60")
	if err != nil {
		t.Fatal(err)
	}
	url := serveEmulated(t, "--api-keys-file", keys.Path)

	const list = "GET /sessions?invited=true&limit=1"
	const onlyFiled = `"cliente_id":60,.*"api_key":true.*"next_cursor":null`
	for _, step := range []struct{ key, account, route, body, want string }{
		{tenant, "60", list, "", "^403"},
		{admin, "52", "GET /sessions?invited=maybe", "", "^400 .*invited must be"},
		{admin, "50", "GET /status", "", "^200"}, // a mistyped ID isn't set up
		{admin, "52", list, "", onlyFiled},

		{admin, "52", "PATCH /session/settings", `{"label":"Florist"}`, "^200"},
		{admin, "52", "POST /session/link", `{}`, "^201"},
		{admin, "52", "POST /keys", `{"name":"florist","clientes":"52"}`, "^201"},
		{admin, "52", list, "", `"Florist".*"settings":true,"api_key":true,"webhook":false,"linking_url":true.*"next_cursor":"52"`},
		{admin, "52", list + "&cursor=52", "", onlyFiled},
		{admin, "52", "GET /sessions", "", `"sessions":\[\]`},

		{admin, "52", "POST /emulator/link", "", "^200"},
		{admin, "52", list, "", onlyFiled},
		{admin, "52", "POST /session/logout", "", "^200"},
		{admin, "52", list, "", onlyFiled},

		{admin, "52", "DELETE /session", "", "^204"},
		{admin, "52", list, "", `"cliente_id":52,.*"settings":false,"api_key":true`},
		{admin, "52", "DELETE /keys/florist", "", "^204"},
		{admin, "52", list, "", onlyFiled},
	} {
		if got := requestEmulated(t, url, step.key, step.account, step.route, step.body); !regexp.MustCompile(step.want).MatchString(got) {
			t.Errorf("%s: got %s, want %s", step.route, got, step.want)
		}
	}
}

func TestConsoleDoesNotGiveAwayAnInvitedID(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	n := f.Nodes()[0]
	for _, r := range [][2]string{
		{"PATCH /session/settings", `{"label":"Florist"}`},
		{"POST /keys", `{"name":"florist","clientes":"52"}`},
		{"POST /session/link", `{}`},
		{"GET /sessions?invited=true", ""},
	} {
		if got := f.doAs(n, ops.APIKey, r[0], r[1], "X-Cliente-Id: 52"); got.status > http.StatusCreated {
			t.Fatalf("%s: got %+v", r[0], got)
		}
	}
	b := f.browse(n, "/#/accounts")
	b.signIn(ops.APIKey)
	b.waitText("accounts", "Invited")

	b.run(chromedp.Click("#add-account"), chromedp.SendKeys("#cliente", "52"), chromedp.Click("#new [type=submit]"))
	b.waitText("new", "ID 52 is taken by Florist. It has an API key, a linking URL, and settings.")
	b.clickButton("dialog", "Use the free ID 53")
	b.run(chromedp.Click("#new [type=submit]"), chromedp.WaitVisible("#qr"))
	b.waitText("main", "Account 53")

	b.open("#/accounts/52")
	b.waitText("main", "Florist hasn't linked a phone yet")
	b.clickButton("main", "Delete account")
	b.clickButton("dialog", "Delete account")
	b.clickButton(`dialog[@aria-label="Revoke florist too?"]`, "Revoke key")
	b.run(chromedp.WaitVisible("#add-account"))
	b.open("#/accounts/52")
	b.waitText("main", "This account doesn't exist yet")
}
