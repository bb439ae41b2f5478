package tests_test

import (
	"os/exec"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// The test runs the loop of checks.sh with a fake Litestream and a fake clock. The backup is deleted just after the first listing, and is
// back after 350 seconds. deploy/composetest/backup/heartbeat.sh uses the real Litestream.
func TestBackupChecksListRarelyAndNoticeADeletion(t *testing.T) {
	testbin.DependOn(t, "../litestream/checks.sh")
	t.Parallel()
	const script = `
		unset BACKUP_CHECK_SECONDS
		. ../litestream/checks.sh
		results=$1
		now=0
		socket="none -o true" # satisfies the wait for Litestream's socket

		briefly() {
			[ $2 != sync ] || { echo '"txid": 7'; return; }
			printf 'list ' >&2
			[ $now = 0 ] || [ $now -gt 350 ] && echo '"max_txid": "7"'
		}
		sleep() { :; }
		restore_and_pause() { :; }
		report() { [ -z "$1" ] || printf 'problem '; }
		send_heartbeat() { printf 'heartbeat '; }
		wait() {
			echo "at $now"
			now=$((now + check_seconds))
			[ $now -lt 450 ] || exit 0
		}
		keep_checking`
	want := strings.Join([]string{
		"list heartbeat at 0",
		"heartbeat at 45", "heartbeat at 90", "heartbeat at 135", "heartbeat at 180", "heartbeat at 225",
		"list problem at 270", "list problem at 315",
		"list heartbeat at 360", "heartbeat at 405",
	}, "\n")

	out, err := exec.Command("sh", "-c", script, "sh", t.TempDir()).CombinedOutput()
	if err != nil || strings.TrimSpace(string(out)) != want {
		t.Errorf("got error %v and\n%s\nwant\n%s", err, out, want)
	}
}
