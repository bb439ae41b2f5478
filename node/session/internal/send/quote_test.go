package send

import (
	"testing"

	"session-manager/node/payload"
)

func TestBusinessMessagesAreQuotedByTheirWordsAndTheirFile(t *testing.T) {
	event := payload.Content{Type: "event", Text: new("Fair"), Location: &payload.Location{}}
	if m := quotedWithoutText(&event); m != nil {
		t.Errorf("an event with a place is quoted as %v", m)
	}
	if m := filePlaceholder("template", &payload.Media{Type: "image"}); m.ImageMessage == nil {
		t.Errorf("a template with a picture is quoted as %v", m)
	}
}
