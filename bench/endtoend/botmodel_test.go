package endtoend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
)

// The fake model hears "spoken" in goodVoice, and fails on badVoice as whisper.cpp does.
var (
	goodVoice = phone.SendRequest{Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(150, 312), Seconds: 3}}
	badVoice  = phone.SendRequest{Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(100, 312), Seconds: 2}}
)

// startFakeModel starts an OpenAI-compatible service that rejects what real ones reject. complete gets the turns of the customer and the
// shop, which alternate, and returns the reply or the status of an error.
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

		var turns []string
		for i, m := range in.Messages[1:] {
			if m.Role != []string{"user", "assistant"}[i%2] || m.Content == "" {
				t.Errorf("the turns are empty or don't alternate: %s", body)
			}
			turns = append(turns, m.Content)
		}

		reply, status := complete(r.Context(), turns)
		if w.WriteHeader(status); status == http.StatusOK {
			_ = json.NewEncoder(w).Encode(object{"choices": []object{{"message": object{"content": reply}}}})
		}
	})

	mux.HandleFunc("POST /audio/transcriptions", func(w http.ResponseWriter, r *http.Request) {
		file, header, err := r.FormFile("file")
		if err != nil || header.Filename != "voice.ogg" || r.FormValue("model") == "" {
			t.Errorf("the model got the invalid upload %+v: %v", header, err)
			return
		}

		if data, _ := io.ReadAll(file); !bytes.Equal(data, goodVoice.File.Data) {
			http.Error(w, "failed to read audio data", http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(w).Encode(object{"text": " [BLANK_AUDIO] spoken"})
	})

	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}
