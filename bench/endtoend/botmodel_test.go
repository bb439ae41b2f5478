package endtoend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
)

// The transcript of goodVoice is "spoken", and that of badVoice fails.
var (
	goodVoice = phone.SendRequest{Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(150, 312), Seconds: 3}}
	badVoice  = phone.SendRequest{Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(100, 312), Seconds: 2}}
)

var dateAndTime = regexp.MustCompile(`It is now \w{3} \w{3} \d\d \d{4} \d\d:\d\d`)

// withFakeTranscripts answers requests for transcripts from the message's file, because the shared clusters have no transcription service.
func withFakeTranscripts(gateway http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", gateway)
	mux.HandleFunc("GET /messages/{id}/transcript", func(w http.ResponseWriter, r *http.Request) {
		file := httptest.NewRecorder()
		r.URL.Path = "/messages/" + r.PathValue("id") + "/media"
		gateway.ServeHTTP(file, r)

		switch {
		case file.Code != http.StatusOK:
			w.WriteHeader(file.Code)
		case bytes.Equal(file.Body.Bytes(), goodVoice.File.Data):
			_ = json.NewEncoder(w).Encode(object{"text": "spoken"})
		default:
			http.Error(w, "TRANSCRIPTION_FAILED", http.StatusFailedDependency)
		}
	})
	return mux
}

// startFakeModel starts an OpenAI-compatible service that rejects what real ones reject. complete gets the turns of the customer and the
// shop, which alternate, and returns the reply or the status of an error. A reply that is valid JSON is sent as such.
func startFakeModel(t *testing.T, complete func(ctx context.Context, turns []string) (reply string, status int)) (url string) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /chat/completions", func(w http.ResponseWriter, r *http.Request) {
		var in struct {
			Messages []struct{ Role, Content string }
		}
		body, _ := io.ReadAll(r.Body)
		if err := json.Unmarshal(body, &in); err != nil || len(in.Messages)%2 != 0 || strings.HasPrefix(r.UserAgent(), "Python-urllib") {
			t.Errorf("the model rejects %s from %s", body, r.UserAgent())
			return
		}

		if !dateAndTime.MatchString(in.Messages[0].Content) {
			t.Errorf("the model isn't told the date and time: %s", body)
		}

		var turns []string
		for i, m := range in.Messages[1:] {
			if m.Role != []string{"user", "assistant"}[i%2] || m.Content == "" {
				t.Errorf("the turns are empty or don't alternate: %s", body)
			}
			turns = append(turns, m.Content)
		}

		reply, status := complete(r.Context(), turns)
		var content any = reply
		if json.Valid([]byte(reply)) {
			content = json.RawMessage(reply)
		}
		if w.WriteHeader(status); status == http.StatusOK {
			_ = json.NewEncoder(w).Encode(object{"choices": []object{{"message": object{"content": content}}}})
		}
	})

	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}
