package endtoend_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/node/lib/testwait"
)

// sentAlbum is the response to an album.
type sentAlbum struct {
	ID    string   `json:"message_id"`
	Items []string `json:"message_ids"`
}

// albumOf returns a request for an album of pictures whose captions are their positions.
func albumOf(to string, n int) object {
	items := make([]object, n)
	for i := range items {
		items[i] = object{"type": "image", "caption": fmt.Sprint(i), "file": object{"data": samples.JPEG(32, 32, 200)}}
	}
	return object{"to": to, "type": "album", "items": items}
}

func (f *fixture) mustSendAlbum(n *cluster.Node, album object) (sent sentAlbum) {
	f.t.Helper()
	f.mustDo(n, "POST", "/send", f.accounts[0], album, http.StatusOK, &sent)
	return sent
}

// albumMessages returns the albums and the album items on Ana's phone.
func (f *fixture) albumMessages() []phone.Message {
	f.t.Helper()
	inbox, err := f.Emulator.Inbox(waitCtx(f.t), f.ana)
	f.must(err)
	return slices.DeleteFunc(inbox, func(m phone.Message) bool { return m.Type != "album" && m.Album == "" })
}

// waitAlbum waits until Ana's phone shows the album, and checks that it has no other one and that each item is there once, in order.
func (f *fixture) waitAlbum(sent sentAlbum) (items []phone.Message) {
	f.t.Helper()
	f.waitInbox(sent.Items[len(sent.Items)-1], func(m *phone.Message) bool { return m.File != nil })
	shown := f.albumMessages()
	if len(shown) != 1+len(sent.Items) || shown[0].ID != sent.ID || shown[0].Problem != "" {
		f.t.Fatalf("got %+v, want the album %+v", shown, sent)
	}
	if n := shown[0].AlbumItems; n.Images != n.ExpectedImages || n.Videos != n.ExpectedVideos {
		f.t.Errorf("got the counts %+v", n)
	}
	for i, m := range shown[1:] {
		if m.ID != sent.Items[i] || m.Album != sent.ID || m.Caption != fmt.Sprint(i) || m.Problem != "" || m.File.Problem != "" {
			f.t.Errorf("item %d: got %+v with the file %+v", i, m, m.File)
		}
	}
	return shown[1:]
}

// postSend posts a body to /send. It is safe to call from any goroutine.
func (f *fixture) postSend(n *cluster.Node, contentType, key string, body []byte) (status int, response []byte, err error) {
	request, err := http.NewRequestWithContext(testCtx(f.t), "POST", n.URL()+"/send", bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Close = true
	request.Header.Set("X-Cliente-Id", f.accounts[0].String())
	request.Header.Set("Content-Type", contentType)
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	response, err = io.ReadAll(resp.Body)
	return resp.StatusCode, response, err
}

func (f *fixture) mustPostAlbum(n *cluster.Node, contentType, key string, body []byte) (sent sentAlbum) {
	f.t.Helper()
	status, response, err := f.postSend(n, contentType, key, body)
	if err != nil || status != http.StatusOK {
		f.t.Fatalf("got %d %s, %v", status, response, err)
	}
	f.must(json.Unmarshal(response, &sent))
	return sent
}

func TestAlbumArrivesInOrderInAGroup(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c := f.accounts[0]
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, cluster.NumberOf(c)})
	f.must(err)
	const size = 2 << 20 // more than a body without files may have
	video := append(samples.MP4(64, 48, 1000), append([]byte{0, size >> 16, 0, 0, 'f', 'r', 'e', 'e'}, make([]byte, size-8)...)...)
	sent := f.mustSendAlbum(f.nonOwner(c), object{"to": group, "type": "album", "callback_data": "order-7", "items": []object{
		{"type": "image", "caption": "0", "file": object{"data": samples.JPEG(40, 30, 200)}},
		{"type": "image", "caption": "1", "file": object{"url": f.serveFile(samples.JPEG(50, 30, 200))}},
		{"type": "video", "caption": "2", "file": object{"data": video}},
	}})
	items := f.waitAlbum(sent)
	if items[0].File.Width != 40 || items[1].File.Width != 50 || items[2].Type != "video" {
		t.Errorf("got the files %+v, %+v and %+v", items[0].File, items[1].File, items[2].File)
	}
	f.waitEvent(c, func(e *envelope) bool {
		return e.Event == "message.sent" && e.Payload["id"] == sent.Items[2] && e.Payload["album"] == sent.ID &&
			e.Payload["callback_data"] == "order-7"
	})
	f.mustDo(f.owner(c), "DELETE", "/messages/"+sent.ID+"?chat="+group, c, nil, http.StatusBadRequest, nil)
	f.mustDo(f.owner(c), "DELETE", "/messages/"+sent.Items[0]+"?chat="+group, c, nil, http.StatusOK, nil)
}

func TestAlbumFromAFormIsReplayed(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range map[string]string{
		"to": f.ana, "type": "album", "convert": "False", "items": `[{"type":"image","caption":"0"},{"type":"image","caption":"1"}]`,
	} {
		f.must(form.WriteField(name, value))
	}
	for _, width := range []int{40, 50} {
		part, err := form.CreateFormFile("files", "photo.jpg")
		f.must(err)
		_, err = part.Write(samples.JPEG(width, 30, 200))
		f.must(err)
	}
	f.must(form.Close())
	node := f.nonOwner(f.accounts[0])
	sent := f.mustPostAlbum(node, form.FormDataContentType(), "album", body.Bytes())
	if again := f.mustPostAlbum(node, form.FormDataContentType(), "album", body.Bytes()); again.ID != sent.ID ||
		!slices.Equal(again.Items, sent.Items) {
		t.Errorf("got %+v and then %+v", sent, again)
	}
	if items := f.waitAlbum(sent); items[0].File.Width != 40 || items[1].File.Width != 50 || items[1].Copies != 1 {
		t.Errorf("got %+v", items)
	}
}

func TestAlbumWithABadFileSendsNothing(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c, album := f.accounts[0], albumOf(f.ana, 3)
	album["items"].([]object)[2]["file"] = object{"data": []byte("not a picture")}
	if got := f.mustDo(f.owner(c), "POST", "/send", c, album, http.StatusUnsupportedMediaType, nil); !strings.Contains(got, "items[2]") {
		t.Errorf("got %s, want the item's position", got)
	}
	f.waitAlbum(f.mustSendAlbum(f.owner(c), albumOf(f.ana, 2)))
}

// interruptAlbum posts a long album while WhatsApp responds slowly, and calls interrupt once an item has arrived. It returns the response.
func (f *fixture) interruptAlbum(n *cluster.Node, key string, album []byte, interrupt func()) (status int, response []byte) {
	f.t.Helper()
	f.must(f.Emulator.SetFault(waitCtx(f.t), fault.Fault{Kind: fault.Delay, Number: cluster.NumberOf(f.accounts[0]), DelayMS: 400}))
	done := make(chan struct{})
	go func() {
		defer close(done)
		status, response, _ = f.postSend(n, "application/json", key, album) // the connection breaks if the node is killed
	}()
	testwait.Eventually(f.t, "the first item", func() bool { return len(f.albumMessages()) > 1 })
	interrupt()
	<-done
	return status, response
}

func TestRetryCompletesAnAlbum(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Store: cluster.SQLite})
	c := f.accounts[0]
	album, err := json.Marshal(albumOf(f.ana, 30))
	f.must(err)
	status, response := f.interruptAlbum(f.owner(c), "album", album, func() {
		f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Nack, Number: cluster.NumberOf(c), Code: 500}))
	})
	if status != http.StatusGatewayTimeout || !bytes.Contains(response, []byte("Only a part of the album was sent")) {
		t.Fatalf("got %d %s, want an unknown outcome", status, response)
	}
	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	f.waitAlbum(f.mustPostAlbum(f.owner(c), "application/json", "album", album))
	f.wantNoViolations(0)
}

func TestAlbumArrivesOnceWhenItsOwnerIsKilled(t *testing.T) {
	t.Parallel()
	for name, key := range map[string]string{"with a key": "album", "without a key": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
			owner, other := f.owner(f.accounts[0]), f.nonOwner(f.accounts[0])
			album, err := json.Marshal(albumOf(f.ana, 30))
			f.must(err)
			if status, response := f.interruptAlbum(owner, key, album, owner.Kill); status != 0 {
				t.Fatalf("got %d %s before the owner was killed", status, response)
			}
			f.must(f.Emulator.ClearFaults(waitCtx(t)))
			f.waitFailover(f.accounts, owner)
			f.waitAlbum(f.mustPostAlbum(other, "application/json", key, album))
			f.wantNoViolations(0)
		})
	}
}
