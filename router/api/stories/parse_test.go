package stories

import (
	"net/http"
	"reflect"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/call"
)

func request(body string, file *account.File) *call.Request {
	return &call.Request{Action: &Routes(nil)[0], Body: []byte(body), File: file}
}

func TestValidStoriesAreParsed(t *testing.T) {
	t.Parallel()
	one, two := []string{"5491154080001"}, []string{"5491154080001", "1@lid"}
	for _, c := range []struct {
		body   string
		upload *account.File
		want   account.Story
	}{
		{`{"to":"5491154080001","message":"Hi"}`, nil, account.Story{To: one, Text: "Hi", Background: 0xFF128C7E, TextColor: 0xFFFFFFFF}},
		{`{"to":["5491154080001","1@lid"],"type":"text","message":"Hi","background":"#000000","text_color":"#a1B2c3","font":"courier"}`, nil,
			account.Story{To: two, Text: "Hi", Background: 0xFF000000, TextColor: 0xFFA1B2C3, Font: 10}},
		{`{"to":["5491154080001"],"type":"video","file":{"url":"https://app.example/a.mp4"},"caption":"Tour","convert":false}`, nil,
			account.Story{To: one, Text: "Tour", File: &account.File{Type: "video", URL: "https://app.example/a.mp4", Convert: new(false)}}},
		{`{"to":"[\"5491154080001\",\"1@lid\"]","type":"image"}`, &account.File{Size: 3},
			account.Story{To: two, File: &account.File{Type: "image", Size: 3}}},
	} {
		if got, _, rejected := parseStory(request(c.body, c.upload)); rejected.Status != 0 || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v and %s, want %+v", c.body, got, rejected.Body, c.want)
		}
	}
}

func TestInvalidStoriesAreRejectedWithTheirField(t *testing.T) {
	t.Parallel()
	const text, image = `{"to":["5491154080001"],"message":"Hi",`, `{"to":["5491154080001"],"type":"image",`
	for body, want := range map[string]string{
		`{"message":"Hi"}`:         "to is required",
		`{"to":[],"message":"Hi"}`: "to is required",
		`{"to":[` + strings.Repeat(`"5491154080001",`, account.MaxStoryAudience) + `"1@lid"],"message":"Hi"}`: "at most 256",
		`{"to":["5491154080001"],"message":"` + strings.Repeat("ñ", maxText+1) + `"}`:                         "message must",
		`{"to":["5491154080001"],"message":" "}`:                                                              "must not be blank",
		`{"to":["5491154080001"]}`:                                                                            "message must",
		text + `"type":"audio"}`:                                                                              "type must",
		text + `"background":"128C7E"}`:                                                                       "background must",
		text + `"text_color":"#FFF"}`:                                                                         "text_color must",
		text + `"font":"comic"}`:                                                                              "font must",
		text + `"caption":"Hi"}`:                                                                              "no field caption",
		text + `"mentions":["all"]}`:                                                                          "no field mentions",
		image + `"caption":"Hi"}`:                                                                             "file must",
		image + `"font":"bold"}`:                                                                              "no field font",
		image + `"view_once":true}`:                                                                           "no field view_once",
	} {
		_, _, rejected := parseStory(request(body, nil))
		if rejected.Status != http.StatusBadRequest || !strings.Contains(string(rejected.Body), want) {
			t.Errorf("%.100s: got %d %s, want 400 with %q", body, rejected.Status, rejected.Body, want)
		}
	}
}
