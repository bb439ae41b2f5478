package api

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// Each message type is parsed, or rejected with the name of the invalid field and what it should be.
func TestParseContent(t *testing.T) {
	day := 24 * time.Hour
	for body, want := range map[string]account.Message{
		`"type":"location","latitude":-34.6,"longitude":-58.4,"name":"Obelisco"`: {
			Location: &account.Location{Latitude: -34.6, Longitude: -58.4, Name: "Obelisco"}},
		`"type":"contact","contacts":{"name":"Ana","phone":5491100000001}`: {
			Contacts: []account.Card{{Name: "Ana", Phone: "5491100000001"}}},
		`"type":"contact","contacts":[{"vcard":"BEGIN:VCARD\nFN:Ana\nEND:VCARD"}]`: {
			Contacts: []account.Card{{Name: "Ana", VCard: "BEGIN:VCARD\nFN:Ana\nEND:VCARD", NameFromCard: true}}},
		`"type":"poll","poll":{"name":"When?","options":["now",5]}`: {
			Poll: &account.Poll{Name: "When?", Options: []string{"now", "5"}, Selectable: 1}},
		`"type":"poll","poll":{"name":"When?","options":["a","b"],"multiple":true}`: {
			Poll: &account.Poll{Name: "When?", Options: []string{"a", "b"}}},
		`"message":"a","reply_to":"3EB0"`: {Text: "a", ReplyTo: &account.Reference{ID: "3EB0"}},
		`"message":"a","reply_to":{"id":"3EB0","sender":"5491100000001","text":"b"},"mentions":["all",5491100000001]`: {
			Text: "a", ReplyTo: &account.Reference{ID: "3EB0", Sender: "5491100000001", Text: "b"}, Mentions: []string{"all", "5491100000001"}},
		`"message":"a","typing_ms":500,"expires_in_seconds":86400`: {Text: "a", Typing: 500 * time.Millisecond, Expires: &day},
		`"message":"a","type":"text"`:                              {Text: "a"},
		`"message":"a","callback_data":"order-7","choices":{"kind":"list","options":[{"id":1,"title":"Hoy","description":"tarde"}]}`: {
			Text: "a", Annotations: account.Annotations{CallbackData: "order-7", Choices: &account.Choices{Kind: "list", Options: []account.Option{
				{ID: "1", Title: "Hoy", Description: "tarde"}}}}},
		`"message":"a","callback_data":null,"choices":null`: {Text: "a"},
	} {
		want.To, want.IncludeChat = "1234567", true
		if got, rejected := parseMessage(`{"to":"1234567",` + body + `}`); !reflect.DeepEqual(got, want) {
			t.Errorf("%s\n got %+v %v\nwant %+v", body, got, rejected, want)
		}
	}
	for body, want := range map[string]string{
		`"type":"song"`: "type must be text, image,", `"type":"image"`: "file must be", `"type":"image","file":{"url":"ftp://a"}`: "https://",
		`"type":"image","file":{"url":"https://a:99999/"}`:        "a port must be between 1 and 65535",
		`"type":"image","file":{"data":"?"}`:                      "not base64",
		`"type":"image","file":{}`:                                "exactly one of url, data, message_id and media_id is required",
		`"type":"image","file":{"url":"https://a","data":"AAAA"}`: "exactly one of",
		`"type":"image","file":{"message_id":"a b"}`:              "not a valid message ID",
		`"type":"image","message":"a"`:                            "no field message here",
		`"type":true`:                                             "type must be a string",
		`"type":"location"`:                                       "latitude (-90 to 90)",
		`"type":"location","latitude":"x","longitude":1`:          "latitude must be a number of degrees",
		`"type":"location","latitude":91,"longitude":1`:           "latitude (-90 to 90)",
		`"type":"location","latitude":1,"longitud":1`:             "no field longitud here",
		`"type":"contact"`:                                        "contacts must be a list",
		`"type":"contact","contacts":[{"name":"Ana"}]`:            "needs name and phone, or vcard",
		`"type":"contact","contacts":[{"vcard":"x"}]`:             "BEGIN:VCARD", `"type":"poll"`: `poll must be {"name","options","selectable"}`,
		`"type":"poll","poll":{"name":"a","options":["b"]}`:                    "options must be 2 to 12",
		`"type":"poll","poll":{"name":"a","options":["b","b"]}`:                "options must be unique",
		`"type":"poll","poll":{"name":"a","options":["b","c"],"selectable":3}`: "selectable must be between 0",
		`"message":"a","reply_to":{"sender":"1"}`:                              "reply_to must be a message ID",
		`"message":"a","reply_to":"a b"`:                                       "reply_to must be",
		`"message":"a","mentions":[{}]`:                                        "mentions must be a list of strings",
		`"message":"a","typing_ms":10001`:                                      "typing_ms must be between 0 and 10000",

		`"message":"a","expires_in_seconds":5`:                             "expires_in_seconds must be 0, 86400",
		`"type":"buttons"`:                                                 "does not reliably show",
		`"type":"image","file":{"media_id":"52900000000000000001"}`:        "File not found",
		`"message":"a","callback_data":true`:                               "callback_data must be a string",
		`"message":"a","callback_data":"` + strings.Repeat("ñ", 513) + `"`: "callback_data must be at most 512 characters",
		`"type":"poll","poll":{"name":"a","options":["b","c"]},` +
			`"choices":{"kind":"list","options":[{"id":"a","title":"b"}]}`: "choices can be sent only with a text or a file",
		`"message":"a","choices":[1]`: `choices must be {"kind","options"}`,
		`"message":"a","choices":{"kind":"menu","options":[{"id":"a","title":"b"}]}`: "kind must be buttons or list",
		`"message":"a","choices":{"kind":"list","options":[]}`:                       "options must have 1 to 100",
		`"message":"a","choices":{"kind":"list","options":[{"id":"a","title":" "}]}`: "1 to 256 characters",
		`"reply_to":"3EB0"`: "Missing required fields: to, message",
	} {
		if _, rejected := parseMessage(`{"to":"1234567",` + body + `}`); !strings.Contains(rejected.Message, want) {
			t.Errorf("%s: %q, want %q", body, rejected.Message, want)
		}
	}
}

// A plain text has the same hash with or without its type. Every other field changes the hash.
func TestMessageHashes(t *testing.T) {
	hash := func(body string) [32]byte {
		m, rejected := parseMessage(`{"to":"1234567",` + body + `}`)
		if rejected.Code != "" {
			t.Fatal(rejected)
		}
		return HashOf(&m)
	}
	plain := hash(`"message":"a"`)
	if plain != hash(`"message":"a","type":"text"`) {
		t.Error("an explicit type changes the hash of a text")
	}
	seen := map[[32]byte]string{plain: "plain"}
	for _, body := range []string{
		`"message":"a","reply_to":"X"`, `"message":"a","reply_to":"Y"`, `"message":"a","mentions":"all"`, `"message":"a","expires_in_seconds":0`,
		`"message":"a","callback_data":"1"`, `"message":"a","callback_data":"2"`,
		`"message":"a","choices":{"kind":"list","options":[{"id":"a","title":"b"}]}`,
		`"type":"location","latitude":1,"longitude":2`, `"type":"location","latitude":2,"longitude":1`,
		`"type":"image","file":{"data":"AAAA"}`, `"type":"image","file":{"data":"AAAB"}`, `"type":"image","file":{"url":"https://a/AAAA"}`,
	} {
		h := hash(body)
		if seen[h] != "" {
			t.Errorf("%s has the same hash as %s", body, seen[h])
		}
		seen[h] = body
	}
}
