package conn

import (
	"reflect"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	wastore "go.mau.fi/whatsmeow/store"
)

// A tag that only whatsmeow lists would be both handled and rejected. One that only we list would get no response.
func TestHandledTagsMatchWhatsmeows(t *testing.T) {
	t.Parallel()
	var tags []string
	for _, key := range reflect.ValueOf(whatsmeow.NewClient(new(wastore.Device), nil)).Elem().FieldByName("nodeHandlers").MapKeys() {
		tags = append(tags, key.String())
	}

	slices.Sort(tags)
	if !slices.Equal(tags, handledTags) {
		t.Errorf("whatsmeow handles %q, but handledTags is %q", tags, handledTags)
	}
}
