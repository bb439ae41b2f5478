package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/testkit/samples"
)

// chooseTypeForOldOwner checks that an owner of the previous release sends an item that was accepted with the type auto, and that a
// direct send waits for the upgrade.
func chooseTypeForOldOwner(t *testing.T, previous, current string) {
	base, old, upgraded := startWithOldOwner(t, previous, current)
	f := base.withOutbox()
	photo := samples.WithGPS(sampleJPEG(t))

	f.wantError("POST", "/send", f.fileRequest("auto", photo), http.StatusServiceUnavailable, "OWNER_UNAVAILABLE")

	f.closeHours()
	id := f.postAuto("/outbox", photo, "image")
	_, err := upgraded.Terminate(testCtx(t))
	f.must(err)

	f.node = old
	f.openHours()
	f.wantShownAs(f.waitItem(id, "sent").MessageID, "image")
	f.wantNoViolations(0)
}
