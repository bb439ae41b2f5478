package payload

import (
	"encoding/json"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/encoding/protojson"

	"session-manager/node/account"
)

func TestSentDescribesEveryKindOfMessage(t *testing.T) {
	const (
		key     = `{"ID":"OLD","fromMe":true}`
		buttons = `"body":{"text":"Ok?"},"nativeFlowMessage":{"buttons":[{"name":"quick_reply","buttonParamsJSON":"{\"id\":\"y\"}"}]}`
		vote    = `{"pollUpdateMessage":{"pollCreationMessageKey":` + key + `}}`
		file    = `"filename":null,"mimetype":"","sha256":"","size":0,"url":null`
		hashOfA = "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb"
	)
	var none account.Annotations
	yes := account.Annotations{Choices: &account.Choices{Kind: account.ButtonChoices, Options: []account.Option{{ID: "y", Title: "Yes"}}}}
	for name, c := range map[string]struct {
		message     string
		annotations account.Annotations
		event       string
		fields      string // null stands for a field that is absent
	}{
		"GIF": {`{"videoMessage":{"gifPlayback":true}}`, none, account.EventSent,
			`{"type":"video","media":{"animated":true,` + file + `}}`},
		"video note": {`{"ptvMessage":{}}`, none, account.EventSent, `{"type":"video","media":{"video_note":true,` + file + `}}`},
		"view once":  {`{"viewOnceMessageV2":{"message":{"imageMessage":{}}}}`, none, account.EventSent, `{"type":"image","view_once":true}`},
		"preview": {`{"extendedTextMessage":{"text":"see a.example","matchedText":"a.example","title":"A"}}`, none, account.EventSent,
			`{"type":"text","link_preview":{"url":"a.example","title":"A"}}`},
		"link without a preview": {`{"extendedTextMessage":{"text":"a.example","matchedText":"a.example"}}`, none, account.EventSent,
			`{"link_preview":null}`},
		"forwarded": {`{"extendedTextMessage":{"text":"x","contextInfo":{"isForwarded":true,"forwardingScore":2}}}`, none, account.EventSent,
			`{"forwarded":true,"forwarding_score":2}`},
		"album": {`{"albumMessage":{"expectedImageCount":2}}`, none, "", ""},
		"album item": {
			`{"imageMessage":{},"messageContextInfo":{"messageAssociation":{"associationType":"MEDIA_ALBUM","parentMessageKey":` + key + `}}}`,
			none, account.EventSent, `{"type":"image","album":"OLD"}`},
		"buttons": {`{"interactiveMessage":{` + buttons + `}}`, yes, account.EventSent,
			`{"type":"text","text":"Ok?","buttons":null,"choices":{"kind":"buttons","options":[{"id":"y","title":"Yes","description":""}]}}`},
		"buttons below a file": {`{"interactiveMessage":{"header":{"imageMessage":{}},` + buttons + `}}`, yes, account.EventSent,
			`{"type":"image","caption":"Ok?","buttons":null,"media":{` + file + `}}`},
		"pin": {`{"pinInChatMessage":{"type":"PIN_FOR_ALL","key":` + key + `},"messageContextInfo":{"messageAddOnDurationInSecs":86400}}`,
			none, account.EventPinned, `{"pinned":true,"seconds":86400,"refers_to":{"id":"OLD","sender":"51@s.whatsapp.net","text":null}}`},
		"unpin": {`{"pinInChatMessage":{"type":"UNPIN_FOR_ALL","key":` + key + `}}`, none, account.EventPinned,
			`{"pinned":false,"seconds":null}`},
		"vote": {vote, account.Annotations{VotedFor: []string{"a"}}, account.EventVote,
			`{"options":["a"],"votes":["` + hashOfA + `"],"choices":null}`},
		"withdrawn vote": {vote, none, account.EventVote, `{"options":[],"votes":[],"choices":null}`},
	} {
		t.Run(name, func(t *testing.T) {
			m := new(waE2E.Message)
			if err := protojson.Unmarshal([]byte(c.message), m); err != nil {
				t.Fatal(err)
			}
			event, text := Sent("ID1", types.NewJID("52", types.DefaultUserServer), m, noon, testPeople, c.annotations)
			if event != c.event || (text == nil) != (event == "") {
				t.Fatalf("got the event %q with %s, want %q", event, text, c.event)
			}
			if event == "" {
				return
			}
			var got, want map[string]json.RawMessage
			if json.Unmarshal(text, &got) != nil || json.Unmarshal([]byte(c.fields), &want) != nil {
				t.Fatalf("invalid JSON in %s or %s", text, c.fields)
			}
			for field, value := range want {
				checkJSON(t, field, encode(got[field]), string(value))
			}
		})
	}
}
