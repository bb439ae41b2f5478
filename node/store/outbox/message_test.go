package outbox_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// unstoredFields are the fields of a message that the outbox doesn't store, besides File.Content.
var unstoredFields = []string{
	".UnlessBotPaused",          // the outbox rejects it
	".QueuedAsReply", ".SentBy", // they have columns
	".HashedTexts",         // the item has the hash itself
	".VotedFor",            // the session sets it
	".Choices.SharedSince", // only the Cloud API sets it
	".Of.OwnOnly",          // it is set only in ReplyTo
	".Of.ReadableGroups",   // it is set only in ReplyTo
}

// fillFields gives v and everything in it a value other than zero. Strings and numbers are all different. n counts the values.
func fillFields(t *testing.T, v reflect.Value, path string, n *int) {
	if slices.ContainsFunc(unstoredFields, func(field string) bool { return strings.HasSuffix(path, field) }) ||
		strings.HasSuffix(path, ".Content") {
		return
	}
	switch *n++; {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(int64(*n), 0).UTC()))
	case v.Kind() == reflect.String:
		v.SetString(path)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(*n))
	case v.CanUint():
		v.SetUint(uint64(*n%255 + 1))
	case v.CanFloat():
		v.SetFloat(float64(*n) / 7)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillFields(t, v.Elem(), path, n)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fallthrough
	case v.Kind() == reflect.Array:
		for i := range v.Len() {
			fillFields(t, v.Index(i), fmt.Sprintf("%s[%d]", path, i), n)
		}
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fillFields(t, v.Field(i), path+"."+v.Type().Field(i).Name, n)
		}
	default:
		t.Fatalf("%s is a %s, which fillFields doesn't know", path, v.Kind())
	}
}

// differingFields returns the paths at which two values of one type differ.
func differingFields(got, want reflect.Value, path string) (paths []string) {
	switch {
	case reflect.DeepEqual(got.Interface(), want.Interface()):
	case got.Kind() == reflect.Pointer && !got.IsNil() && !want.IsNil():
		return differingFields(got.Elem(), want.Elem(), path)
	case got.Kind() == reflect.Slice && got.Len() == want.Len() && got.Len() > 0:
		for i := range got.Len() {
			paths = append(paths, differingFields(got.Index(i), want.Index(i), fmt.Sprintf("%s[%d]", path, i))...)
		}
	case got.Kind() == reflect.Struct && got.Type() != reflect.TypeFor[time.Time]():
		for i := range got.NumField() {
			paths = append(paths, differingFields(got.Field(i), want.Field(i), path+"."+got.Type().Field(i).Name)...)
		}
	default:
		return []string{path}
	}
	return paths
}

func (f *outboxFixture) wantMessage(want account.Message) {
	f.T.Helper()
	got := f.dueItems(inHours(1), false, 1)[0].Message
	if paths := differingFields(reflect.ValueOf(got), reflect.ValueOf(want), ""); len(paths) > 0 {
		f.T.Errorf("these fields weren't read back: %v", paths)
	}
}

// TestOutboxStoresEveryFieldOfAMessage fails for a new field that the JSON of a message leaves out. Add such a field to storedMessage in
// package outbox, or to unstoredFields if POST /outbox never sets it.
func TestOutboxStoresEveryFieldOfAMessage(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		filled := func() (m account.Message) {
			fillFields(t, reflect.ValueOf(&m).Elem(), "", new(int))
			m.Text, m.File.Disposition = "a NUL: \x00", "not UTF-8: \xff"
			m.Album[0].File.OwnOnly, m.Contacts[0].NameFromCard = false, false // so that a mix-up with the next one shows
			return m
		}
		m := filled()
		for file := range m.Uploads() {
			file.Content = strings.NewReader(strings.Repeat("x", int(file.Size)))
		}
		f.Add("a1", func(r *account.OutboxRequest) { r.Message = m })
		f.wantMessage(filled())
	})
}

// TestOutboxReadsTheStoredFormat pins the format of a message, which a later release must be able to read for 90 days. Don't change the
// text to make the test pass.
func TestOutboxReadsTheStoredFormat(t *testing.T) {
	const stored = `{"message":{"To":"+5491100000002","Text":"See https://example.com",
		"File":{"Type":"document","URL":"","Of":null,"OfChat":"","Mimetype":"text/csv","Filename":"b.csv","Convert":false,"Size":3,
			"SHA256":[7,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0]},
		"Location":{"Latitude":1.5,"Longitude":-2,"Name":"n","Address":"a"},
		"Contacts":[{"Name":"Eva","Phone":"","Organization":"","VCard":"BEGIN:VCARD"}],
		"Poll":{"Name":"When?","Options":["now","later"],"Selectable":1},"Change":null,
		"Album":[{"File":{"Type":"image","MediaID":"42"},"Caption":"c"}],
		"ReplyTo":{"ID":"3EB0","Sender":"","Text":""},"Mentions":["all"],"Expires":86400000000000,"Typing":1000000000,"Named":true,
		"callback_data":"order 7","choices":{"kind":"list","options":[{"id":"1","title":"Yes","description":""}]},"Key":"k","Patience":0},
		"link_preview":{"URL":"https://example.com","IfEnabled":false,"Title":"t","Description":"","Image":{"URL":"https://example.com/i"}},
		"files":[{"disposition":"YS9iLmNzdg=="},{"own_only":true},{}],"name_from_card":[true],"quote_own_only":true}`
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1")
		storetest.Exec(t, f.Store, "UPDATE outbox_items SET message = $1", []byte(stored))
		f.wantMessage(account.Message{
			To: "+5491100000002", Text: "See https://example.com",
			File: &account.File{
				Type: "document", Mimetype: "text/csv", Filename: "b.csv", Convert: new(false),
				Disposition: "a/b.csv", Size: 3, SHA256: [32]byte{7},
			},
			Location:    &account.Location{Latitude: 1.5, Longitude: -2, Name: "n", Address: "a"},
			Contacts:    []account.Card{{Name: "Eva", VCard: "BEGIN:VCARD", NameFromCard: true}},
			Poll:        &account.Poll{Name: "When?", Options: []string{"now", "later"}, Selectable: 1},
			Album:       []account.AlbumItem{{File: account.File{Type: "image", MediaID: "42", OwnOnly: true}, Caption: "c"}},
			LinkPreview: &account.LinkPreview{URL: "https://example.com", Title: "t", Image: &account.File{URL: "https://example.com/i"}},
			ReplyTo:     &account.Reference{ID: "3EB0", OwnOnly: true},
			Mentions:    []string{account.MentionAll}, Expires: new(storetest.OneDay), Typing: time.Second, IncludeChat: true, Key: "k",
			Annotations: account.Annotations{
				CallbackData: "order 7", Choices: &account.Choices{Kind: account.ListChoices, Options: []account.Option{{ID: "1", Title: "Yes"}}},
			},
		})
	})
}
