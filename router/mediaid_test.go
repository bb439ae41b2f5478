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

// The owner uploads a file that any node received, and returns its media ID.
func TestUploadAtTheOwner(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	for name, r := range map[string]*testNode{"at the owner": second, "at another node": start(t, ownedBy(second.peer), nil)} {
		resp := r.media.Upload(&call.Request{
			Cliente: 51, Deadline: time.Now().Add(testwait.Timeout), Action: r.table.Route("POST /send"), Body: []byte("said"),
			File: &account.File{Content: strings.NewReader(name), Size: int64(len(name)), SHA256: sha256.Sum256([]byte(name))},
		})
		var got media.Uploaded
		if err := json.Unmarshal(resp.Body, &got); err != nil || resp.Status != 200 {
			t.Fatalf("%s: %d %s, %v", name, resp.Status, resp.Body, err)
		}
		if id, ok := cloudapi.ParseMediaID(got.ID); !ok || !id.IsUpload || id.Cliente != 51 {
			t.Errorf("%s: %q is not the media ID of an upload", name, got.ID)
		}
		s := second.fixture.session.(*fakeSession)
		s.mu.Lock()
		if s.uploaded != name {
			t.Errorf("%s: uploaded %q", name, s.uploaded)
		}
		s.mu.Unlock()
	}
}

// Any node describes, reads and deletes a file by its media ID. Only a received file is requested from the phone.
func TestFilesByMediaID(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	reuploads := 0
	second.fixture.session.(*fakeSession).reupload = func(*account.Reupload) error { reuploads++; return account.ErrFileGone }
	r := start(t, ownedBy(second.peer), (&fakeFiles{mimetype: "image/png"}).serve)
	req := &call.Request{Cliente: 51, Deadline: time.Now().Add(testwait.Timeout), Action: r.table.Route("GET /messages/{id}/media")}
	for _, c := range []struct {
		number            int64
		isUpload          bool
		status, reuploads int
	}{{1, false, 200, 0}, {1, true, 200, 0}, {2, true, 404, 0}, {3, true, 410, 0}, {3, false, 410, 1}} {
		id := cloudapi.MediaID{Cliente: 51, IsUpload: c.isUpload, Number: c.number}
		reuploads = 0
		if resp := r.media.ReadMedia(context.Background(), req, id); resp.Status != c.status || (resp.File != nil) != (c.status == 200) ||
			reuploads != c.reuploads {
			t.Errorf("%s: %d, and the phone was asked %d times", id, resp.Status, reuploads)
		}
		f, rejected := r.media.DescribeMedia(context.Background(), req, id)
		if c.status == 200 && (rejected.Status != 0 || f.Mimetype != "image/png" || f.Size != 10) ||
			c.status != 200 && rejected.Status != c.status {
			t.Errorf("%s: %+v, %d", id, f, rejected.Status)
		}
		if resp := r.media.DropMedia(context.Background(), req, id); resp.Status != c.status && !(resp.Status == 204 && c.status == 200) {
			t.Errorf("%s: deletion returned %d", id, resp.Status)
		}
	}
}
