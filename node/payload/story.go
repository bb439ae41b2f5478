package payload

import "go.mau.fi/whatsmeow/types"

// storyView is the payload of story.viewed.
type storyView struct {
	ID string `json:"id"`
	Person
}

// StoryViewed returns the payload of story.viewed. alt is the viewer's other address, if WhatsApp has sent it.
func StoryViewed(id string, viewer, alt types.JID, people People) []byte {
	return encode(storyView{id, people.person(viewer, alt)})
}
