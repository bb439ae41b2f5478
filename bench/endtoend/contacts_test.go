package endtoend_test

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// Every node lists the phone's address book, joined with the names that people have chosen. A contact that was deleted on the phone
// keeps the latter. Pictures are found and set through any node.
func TestContactsAndPictures(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			w := joinShared(t, store, 1)
			c, ctx := w.clientes[0], testCtx(t)
			own := cluster.NumberOf(c)
			shows := func(path, want string) {
				t.Helper()
				for _, n := range w.Nodes() {
					w.must(testkit.Await(waitCtx(t), fmt.Sprint(path, " shows ", want), func(context.Context) (bool, string, error) {
						status, body, err := w.told(n, http.MethodGet, path, c)
						return status == http.StatusOK && strings.Contains(body, want), body, err
					}))
				}
			}
			w.write(c, "hola") // from ana
			contact := func(name string) string {
				return `{"contacts":[{"phone":"` + w.ana + `","lid":"` + server.LIDOf(w.ana) + `@lid","jid":"` + w.ana + `@s.whatsapp.net","name":` + name +
					`,"push_name":"Ana","business_name":null}],"next_cursor":null}`
			}
			shows("/contacts", contact("null"))
			w.must(w.Emulator.SaveContacts(ctx, own, phone.Saved{Number: w.ana, Name: "Ana María Paz"}))
			shows("/contacts?q=maria", contact(`"Ana María Paz"`))
			w.must(w.Emulator.SaveContacts(ctx, own, phone.Saved{Number: w.ana}))
			shows("/contacts?q=ana", contact("null"))

			picture := sampleJPEG(t)
			w.must(w.Emulator.SetProfile(ctx, w.ana, server.Profile{Picture: picture}))
			shows("/contacts/"+w.ana+"/picture", `"url":"https://`)
			group, err := w.Emulator.AddGroup(ctx, "friends", []string{own, w.ana})
			w.must(err)
			var set struct{ ID string }
			body := map[string]any{"file": map[string]any{"data": picture}}
			w.ask(w.Nodes()[0], http.MethodPut, "/groups/"+group+"/picture", c, body, 200, &set)
			shows("/groups/"+group+"/picture?size=full", `"id":"`+set.ID+`"`)
			w.ask(w.Nodes()[len(w.Nodes())-1], http.MethodDelete, "/groups/"+group+"/picture", c, nil, 204, nil)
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
