package router

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
	"session-manager/router/api/media"
	"session-manager/router/call"
)

// The account's owner uploads a file that came to another node, and answers with its media ID.
func TestUploadAtTheOwner(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	for name, r := range map[string]*running{"at the owner": two, "at another node": start(t, elsewhere(two.peer), nil)} {
		a := r.media.Upload(&call.Call{
			Cliente: 51, Deadline: time.Now().Add(testwait.Timeout), Action: r.table.Route("POST /send"), Body: []byte("said"),
			File: &account.File{Content: strings.NewReader(name), Size: int64(len(name)), SHA256: sha256.Sum256([]byte(name))},
		})
		var got media.Uploaded
		if err := json.Unmarshal(a.Body, &got); err != nil || a.Status != 200 {
			t.Fatalf("%s: %d %s, %v", name, a.Status, a.Body, err)
		}
		if id, ok := cloudapi.ParseMediaID(got.ID); !ok || !id.IsUpload || id.Cliente != 51 {
			t.Errorf("%s: %q is no media ID of an upload", name, got.ID)
		}
		s := two.world.session.(*fakeSession)
		s.mu.Lock()
		if s.uploaded != name {
			t.Errorf("%s: %q is uploaded", name, s.uploaded)
		}
		s.mu.Unlock()
	}
}

// Any node describes, reads and deletes a file by its media ID. It asks the phone for a received one alone.
func TestFilesByMediaID(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	asked := 0
	two.world.session.(*fakeSession).reupload = func(*account.Reupload) error { asked++; return account.ErrFileGone }
	r := start(t, elsewhere(two.peer), (&fakeFiles{mimetype: "image/png"}).serve)
	q := &call.Call{Cliente: 51, Deadline: time.Now().Add(testwait.Timeout), Action: r.table.Route("GET /messages/{id}/media")}
	for _, c := range []struct {
		number        int64
		isUpload      bool
		status, asked int
	}{{1, false, 200, 0}, {1, true, 200, 0}, {2, true, 404, 0}, {3, true, 410, 0}, {3, false, 410, 1}} {
		id := cloudapi.MediaID{Cliente: 51, IsUpload: c.isUpload, Number: c.number}
		asked = 0
		if a := r.media.ReadMedia(context.Background(), q, id); a.Status != c.status || (a.File != nil) != (c.status == 200) || asked != c.asked {
			t.Errorf("%s: %d, and the phone was asked %d times", id, a.Status, asked)
		}
		f, refused := r.media.DescribeMedia(context.Background(), q, id)
		if c.status == 200 && (refused.Status != 0 || f.Mimetype != "image/png" || f.Size != 10) ||
			c.status != 200 && refused.Status != c.status {
			t.Errorf("%s: %+v, %d", id, f, refused.Status)
		}
		if a := r.media.DropMedia(context.Background(), q, id); a.Status != c.status && !(a.Status == 204 && c.status == 200) {
			t.Errorf("%s: %d when it is deleted", id, a.Status)
		}
	}
}
