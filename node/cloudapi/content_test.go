package cloudapi

import (
	"encoding/json"
	"reflect"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/encoding/protojson"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// TestContentOfMessages follows messages from WhatsApp's form through their events to the webhook's body.
func TestContentOfMessages(t *testing.T) {
	const fileID = `"id":"51000000000000000007","sha256":""`
	for _, c := range []struct{ name, message, want string }{
		{"a template as a text",
			`{"templateMessage":{"hydratedTemplate":{"hydratedContentText":"Shipped","hydratedButtons":[
				{"urlButton":{"displayText":"Track","URL":"https://t.example"}},{"quickReplyButton":{"displayText":"Thanks"}}]}}}`,
			`{"type":"text","text":{"body":"Shipped\n\n- Track: https://t.example\n- Thanks"}}`},
		{"a template as a document",
			`{"templateMessage":{"hydratedTemplate":{"hydratedContentText":"Bill","documentMessage":{"directPath":"/f","fileName":"a.pdf"}}}}`,
			`{"type":"document","document":{` + fileID + `,"mime_type":"","filename":"a.pdf","caption":"Bill"}}`},
		{"buttons as an image", `{"buttonsMessage":{"contentText":"Sale","imageMessage":{"directPath":"/f","mimetype":"image/png"}}}`,
			`{"type":"image","image":{` + fileID + `,"mime_type":"image/png","caption":"Sale"}}`},
		{"a button", `{"buttonsResponseMessage":{"selectedButtonID":"y","selectedDisplayText":"Yes","contextInfo":{"stanzaID":"Q"}}}`,
			`{"type":"interactive","interactive":{"type":"button_reply","button_reply":{"id":"y","title":"Yes"}},"context":{"id":"wamid.UQ=="}}`},
		{"a row that quotes nothing", `{"listResponseMessage":{"title":"Tea","singleSelectReply":{"selectedRowID":"t"}}}`,
			`{"type":"interactive","interactive":{"type":"list_reply","list_reply":{"id":"t","title":"Tea"}},
				"context":{"from":"51","id":"wamid.TQ=="}}`},
		{"a template's button", `{"templateButtonReplyMessage":{"selectedID":"ok","selectedDisplayText":"OK","contextInfo":{"stanzaID":"Q"}}}`,
			`{"type":"button","button":{"text":"OK","payload":"ok"},"context":{"id":"wamid.UQ=="}}`},
		{"a form",
			`{"interactiveResponseMessage":{"body":{"text":"Sent"},"nativeFlowResponseMessage":{"name":"galaxy_message","paramsJSON":"{\"a\":1}"}}}`,
			`{"type":"interactive","interactive":{"type":"nfm_reply","nfm_reply":{"name":"flow","body":"Sent","response_json":"{\"a\":1}"}}}`},
		{"a broken form", `{"interactiveResponseMessage":{"nativeFlowResponseMessage":{"name":"flow","paramsJSON":"{"}}}`,
			`{"type":"interactive","interactive":{"type":"nfm_reply","nfm_reply":{"name":"flow","body":"","response_json":"{}"}}}`},
		{"an order", `{"orderMessage":{"orderID":"9","message":"Soon","itemCount":2,"totalAmount1000":12990,"totalCurrencyCode":"EUR"}}`,
			`{"type":"text","text":{"body":"Soon\n\nOrder 9: 2 item(s), 12.99 EUR"}}`},
		{"a product", `{"productMessage":{"body":"In red?","product":{"retailerID":"HAT","productImage":{"directPath":"/f"}}}}`,
			`{"type":"text","text":{"body":"In red?"},
				"context":{"from":"51","id":"wamid.TQ==","referred_product":{"catalog_id":"","product_retailer_id":"HAT"}}}`},
		{"an ad", `{"extendedTextMessage":{"text":"Hi","contextInfo":{"externalAdReply":{"ctwaClid":"C","sourceID":"1","sourceType":"ad",
				"sourceURL":"https://a.example","title":"Hats","body":"Sale","thumbnailURL":"https://a.example/t"}}}}`,
			`{"type":"text","text":{"body":"Hi"},"referral":{"ctwa_clid":"C","source_id":"1","source_type":"ad",
				"source_url":"https://a.example","headline":"Hats","body":"Sale","thumbnail_url":"https://a.example/t"}}`},
		{"forwarded", `{"extendedTextMessage":{"text":"Hi","contextInfo":{"isForwarded":true,"forwardingScore":4}}}`,
			`{"type":"text","text":{"body":"Hi"},"context":{"forwarded":true}}`},
		{"forwarded often", `{"extendedTextMessage":{"text":"Hi","contextInfo":{"isForwarded":true,"forwardingScore":5}}}`,
			`{"type":"text","text":{"body":"Hi"},"context":{"forwarded":true,"frequently_forwarded":true}}`},
		{"a payment's note", `{"sendPaymentMessage":{"noteMessage":{"conversation":"Lunch"}}}`,
			`{"type":"unsupported","unsupported":{"type":"sendPayment"}}`},
		{"a view-once photo without its file", `{"viewOnceMessageV2":{"message":{"imageMessage":{}}}}`,
			`{"type":"unsupported","unsupported":{"type":"view_once"}}`},
	} {
		var m waE2E.Message
		if err := protojson.Unmarshal([]byte(c.message), &m); err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		p := newPayload()
		checkContent(t, c.name, p.Describe(&m, nil), &p, c.want)
	}
	p := newPayload()
	checkContent(t, "a view-once notice", p.DescribeViewOnce(), &p, `{"type":"unsupported","unsupported":{"type":"view_once"}}`)
	p = newPayload()
	p.Type = payload.TypeUnknown
	checkContent(t, "a newer type", account.EventMessage, &p, `{"type":"unsupported","unsupported":{"type":"unknown"}}`)
}

func newPayload() payload.Message {
	ana := types.NewJID("52", types.DefaultUserServer)
	info := types.MessageInfo{ID: "M", MessageSource: types.MessageSource{Chat: ana, Sender: ana}}
	return payload.NewMessage(&info, payload.People{Own: types.NewJID("51", types.DefaultUserServer)}, false)
}

// checkContent compares the message in a webhook's body with want, apart from the fields that all messages have.
func checkContent(t *testing.T, name, event string, p *payload.Message, want string) {
	t.Helper()
	hook := &account.Webhook{Format: account.FormatCloud, Events: []string{"*"}}
	e := &account.Event{Sequence: 7, Name: event, Payload: p.JSON()}
	text, err := Body(hook, 51, e)
	if err != nil || !hook.Reads(event) || !Wants(hook, e) {
		t.Fatalf("%s: the event %q is not delivered: %v", name, event, err)
	}
	var got struct {
		Entry [1]struct {
			Changes [1]struct {
				Value struct{ Messages [1]map[string]any }
			}
		}
	}
	var wanted map[string]any
	if json.Unmarshal(text, &got) != nil || json.Unmarshal([]byte(want), &wanted) != nil {
		t.Fatalf("%s: %s or %s is not JSON", name, text, want)
	}
	message := got.Entry[0].Changes[0].Value.Messages[0]
	for _, shared := range []string{"from", "from_user_id", "id", "timestamp", "errors"} {
		delete(message, shared)
	}
	if !reflect.DeepEqual(message, wanted) {
		t.Errorf("%s:\n got %s\nwant %s", name, text, want)
	}
}
