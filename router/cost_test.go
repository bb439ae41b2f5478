package router

import (
	"strings"
	"testing"
)

func TestBodyThatIsExpensiveToParseIsRejected(t *testing.T) {
	t.Parallel()
	n := startEffects(t)
	const cloud = "POST /v22.0/51/messages"
	const contacts = `{"to":"5491100000001","type":"contacts","contacts":`
	objects := func(count int) string { return "[" + strings.Repeat("{},", count-1) + "{}]" }

	for _, route := range []string{"POST /send", "POST /outbox", "POST /webhooks", "POST /mcp", cloud} {
		n.want(400, "more than 20000 values", route, `{"a":`+objects(20_000)+"}")
		n.want(400, "nested too deeply", route, `{"a":`+strings.Repeat("[", 32)+strings.Repeat("]", 32)+"}")
	}
	n.want(400, "more than 20000 values", cloud, contacts+`"`+objects(20_000)+`"}`)
	n.want(400, "at most 5000 objects", cloud, contacts+objects(5000)+"}")

	const cards = `{"to":"5491100000001","type":"contact","contacts":[`
	card := `{"vcard":"BEGIN:VCARD` + strings.Repeat(`\nN:`, 11_000) + `"}`
	n.want(400, "at most 20000 properties", "POST /outbox", cards+card+","+card+"]}")
	n.wantEffect("")

	n.want(200, "", "POST /send", cards+`{"vcard":"BEGIN:VCARD\nPHOTO:`+strings.Repeat(`\n AAAA`, 30_000)+`"}]}`)
	n.want(200, "", "POST /send", `{"to":"5491100000001","message":"`+strings.Repeat(`\"[,`, 21_000)+`"}`)
}
