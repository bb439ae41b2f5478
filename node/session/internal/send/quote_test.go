package send

import (
	"testing"

	"session-manager/node/payload"
)

func TestBusinessMessagesAreQuotedByTextOrFile(t *testing.T) {
	event := payload.Content{Type: "event", Text: new("Fair"), Location: &payload.Location{}}
	if m := quotedWithoutText(&event); m != nil {
		t.Errorf("an event with a location is quoted as %v, want its text", m)
	}
	if m := filePlaceholder("template", &payload.Media{Type: "image"}); m.ImageMessage == nil {
		t.Errorf("a template with an image is quoted as %v, want an image", m)
	}
}
