package messages

import (
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
)

// Problems in a message and in its file are both reported. A message that is shown as another type counts as missing.
func TestCompareKinds(t *testing.T) {
	message := func(id, kind, problem, inFile string) phone.Message {
		return phone.Message{ID: id, Content: phone.Content{Type: kind, Problem: problem, File: &phone.File{Problem: inFile}}}
	}
	missing, problems := compareKinds([]phone.Message{message("1", "image", "", ""), message("2", "audio", "", ""),
		message("3", "poll", "no secret", ""), message("4", "sticker", "", "no WebP")},
		map[string]string{"image": "1", "voice": "2", "poll": "3", "sticker": "4", "contact": "5"})
	if !slices.Equal(missing, []string{"contact", "voice"}) || !slices.Equal(problems, []string{"poll: no secret", "sticker: no WebP"}) {
		t.Errorf("missing %q, problems %q", missing, problems)
	}
}
