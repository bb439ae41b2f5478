package cloud

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/node/codes"
	"session-manager/router/call"
)

func TestEveryCodeHasOneCloudError(t *testing.T) {
	for meta, list := range byCode {
		for _, code := range list {
			if metaErrors[code.Name] != meta {
				t.Errorf("%s is in the table twice", code.Name)
			}
		}
	}

	for _, code := range codes.All {
		if f := metaErrors[code.Name]; f.code == 0 || code.Status == 503 && f.status != 503 {
			t.Errorf("%s is a %d, but maps to %+v", code.Name, code.Status, f)
		}
	}
}

// A translated error keeps its message, and keeps Retry-After if a retry can help.
func TestTranslateError(t *testing.T) {
	req := &call.Request{RequestID: "r1"}
	for _, row := range []struct {
		own  call.Response
		wait int
		want string
	}{
		{req.Reject(codes.NotOnWhatsApp, "5491100000999 is not on WhatsApp"), 0, `400 {"error":{"message":"(#131026) Message undeliverable",` +
			`"type":"OAuthException","code":131026,"error_data":{"messaging_product":"whatsapp","details":"5491100000999 is not on WhatsApp"},` +
			`"is_transient":false,"fbtrace_id":"r1"}}`},
		{req.Reject(codes.InvalidRequest, "to must be a text"), 0, `400 {"error":{"message":"(#131009) to must be a text",`},
		{req.Reject(codes.Unauthorized), 0, `401 {"error":{"message":"(#190) `},
		{req.Reject(codes.NotFound), 0, `"code":100,"error_subcode":33,`},
		{req.RejectFor(90e9, codes.RateLimited), 90, `429 {"error":{"message":"(#130429) `},
		{req.Reject(codes.StoreUnavailable), 1, `"is_transient":true`},
		{req.Reject(codes.OutcomeUnknown), 0, `504 {"error":{"message":"(#131000) `},
		{req.Reject(codes.MediaFetchFailed), 0, `400 {"error":{"message":"(#131053) `}, // the native response has Retry-After
		{req.Reject(codes.UploadFailed), 1, `503 {"error":{"message":"(#131053) `},
		{reject(req, metaUnknownTemplate, "x"), 0, `400 {"error":{"message":"(#132001) `},
		{call.JSON(200, "as it is"), 0, `200 "as it is"`},
	} {
		got := TranslateError(req, row.own)
		status, _ := json.Marshal(got.Status)
		if text := string(status) + " " + string(got.Body); !strings.Contains(text, row.want) || got.RetryAfter != row.wait {
			t.Errorf("%s, Retry-After %d, want %s and %d", text, got.RetryAfter, row.want, row.wait)
		}
	}
}
