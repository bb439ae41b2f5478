package endtoend_test

import (
	"bytes"
	"image"
	"image/jpeg"
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

// Every node lists the phone's address book together with push names. A contact that is deleted on the phone keeps its
// push name. Pictures can be read and set through any node.
func TestContactsAndPictures(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 1)
			c, ctx := f.accounts[0], testCtx(t)
			own := cluster.NumberOf(c)
			f.sendInbound(c, "hola") // reveals Ana's push name
			contact := func(name string) string {
				return `{"contacts":[{"phone":"` + f.ana + `","lid":"` + server.LIDOf(f.ana) + `@lid","jid":"` + f.ana + `@s.whatsapp.net","name":` +
					name +
					`,"push_name":"Ana","business_name":null}],"next_cursor":null}`
			}
			f.waitBody(c, "/contacts", contact("null"))
			f.must(f.Emulator.SaveContacts(ctx, own, phone.AddressBookEntry{Number: f.ana, Name: "Ana María Paz"}))
			f.waitBody(c, "/contacts?q=maria", contact(`"Ana María Paz"`))
			f.must(f.Emulator.SaveContacts(ctx, own, phone.AddressBookEntry{Number: f.ana}))
			f.waitBody(c, "/contacts?q=ana", contact("null"))

			picture := sampleJPEG(t)
			f.must(f.Emulator.SetProfile(ctx, f.ana, server.Profile{Picture: picture}))
			f.waitBody(c, "/contacts/"+f.ana+"/picture", `"url":"https://`)
			group, err := f.Emulator.AddGroup(ctx, "friends", []string{own, f.ana})
			f.must(err)
			var set struct{ ID string }
			body := map[string]any{"file": map[string]any{"data": picture}}
			f.mustDo(f.Nodes()[0], http.MethodPut, "/groups/"+group+"/picture", c, body, 200, &set)
			f.waitBody(c, "/groups/"+group+"/picture?size=full", `"id":"`+set.ID+`"`)
			f.mustDo(f.Nodes()[len(f.Nodes())-1], http.MethodDelete, "/groups/"+group+"/picture", c, nil, 204, nil)
		})
	}
}

// sampleJPEG returns a picture whose length is a multiple of 3, because the OpenAPI document wants base64 without padding.
func sampleJPEG(t *testing.T) []byte {
	t.Helper()
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, image.NewGray(image.Rect(0, 0, 300, 200)), nil); err != nil {
		t.Fatal(err)
	}
	picture.Write(make([]byte, 3-picture.Len()%3))
	return picture.Bytes()
}
