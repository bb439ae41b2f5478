package endtoend_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/prometheus/procfs"
	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ffmpeg"
	"session-manager/node/lib/testwait"
)

// fakeFFmpeg is the path of a symbolic link that nodes run as ffmpeg, so that a test can replace the program while they are running.
type fakeFFmpeg string

// newFakeFFmpeg returns a link to a shell script.
func newFakeFFmpeg(t *testing.T, script string) fakeFFmpeg {
	t.Helper()
	ffmpeg.Require(t) // nodes run the real ffprobe

	script = "case $* in *-encoders) exit; esac\n" + script // passes the trial at startup, with no encoders
	dir := t.TempDir()
	syscall.ForkLock.RLock() // a child process that inherits the open script would make it "text file busy"
	err := os.WriteFile(filepath.Join(dir, "script"), []byte("#!/bin/sh\n"+script+"\n"), 0o700)
	syscall.ForkLock.RUnlock()
	if err == nil {
		err = os.Symlink("script", filepath.Join(dir, "ffmpeg"))
	}
	if err != nil {
		t.Fatal(err)
	}
	return fakeFFmpeg(filepath.Join(dir, "ffmpeg"))
}

// repair points the link to the real ffmpeg.
func (link fakeFFmpeg) repair(f *fixture) {
	f.t.Helper()
	program := ffmpeg.Require(f.t)
	f.must(os.Remove(string(link)))
	f.must(os.Symlink(program, string(link)))
}

// childrenOf returns the IDs of a node's child processes, including zombies.
func (f *fixture) childrenOf(n *cluster.Node) (pids []int) {
	f.t.Helper()
	all, err := procfs.AllProcs()
	f.must(err)
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && stat.PPID == n.PID() {
			pids = append(pids, p.PID)
		}
	}
	return pids
}

// commandLine returns the arguments of a process, or nothing if it has ended.
func commandLine(pid int) []string {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return nil
	}
	args, _ := p.CmdLine() // the process may have ended meanwhile
	return args
}

// wantNothingLeft checks that a node has no child processes other than the given ones, and no temporary files.
func (f *fixture) wantNothingLeft(n *cluster.Node, children []int) {
	f.t.Helper()
	for _, pid := range f.childrenOf(n) {
		if !slices.Contains(children, pid) {
			f.t.Errorf("leftover process %d: %q", pid, commandLine(pid))
		}
	}
	testwait.Eventually(f.t, "the node to close its temporary files", func() bool { return openSpoolFiles(f.t, f.Dir(), n) == 0 })
	f.wantNoSpoolFiles()
}

func (f *fixture) wantNoSpoolFiles() {
	f.t.Helper()
	if left, err := filepath.Glob(filepath.Join(f.Dir(), "*", "media-[0-9]*")); err != nil || len(left) > 0 {
		f.t.Errorf("leftover spool files: %v, %v", left, err)
	}
}

// wantOnlyFile checks that the message with the given ID is the only one on Ana's phone, and that its file is playable.
func (f *fixture) wantOnlyFile(id string) {
	f.t.Helper()
	f.wantPlayable(f.waitFile(id))
	inbox, err := f.Emulator.Inbox(waitCtx(f.t), f.ana)
	f.must(err)
	if len(inbox) != 1 || inbox[0].Copies != 1 {
		f.t.Errorf("got %+v, want one copy of one message", inbox)
	}
}

func TestBadFilesAreRejectedAndLeaveNothingBehind(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true})
	node, mp3 := f.runningNode(), f.generate("other.mp3", tone)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a playlist's URL was fetched") }))
	defer server.Close()
	playlist := func(entry string) []byte {
		return fmt.Appendf(nil, "#EXTM3U\n#EXT-X-TARGETDURATION:2\n#EXT-X-MEDIA-SEQUENCE:0\n#EXTINF:2,\n%s\n#EXT-X-ENDLIST\n", entry)
	}
	const emptyID3 = "ID3\x04\x00\x00\x00\x00\x00\x00" // MP3s start with such a tag, and ffmpeg skips it when it detects a format
	local, huge := playlist(f.writeFile("other.mp3", mp3)), hugePNG()
	truncated := func(name, args string) []byte {
		video := f.generate(name, args)
		return video[:len(video)/2]
	}
	children := f.childrenOf(node)
	for _, test := range []struct {
		name, fileType string
		content        []byte
		reason         string
	}{
		{"local-playlist.mp3", "voice", local, "Opus"},
		{"remote-playlist.mp3", "voice", playlist(server.URL + "/other.mp3"), "Opus"},
		{"tagged-playlist.mp3", "voice", append([]byte(emptyID3), local...), "Opus"},
		{"huge.png", "image", huge, "30000x30000"},
		{"huge.png", "sticker", huge, "30000x30000"},
		{"truncated.mp4", "video", truncated("video.mp4", clip+h264+faststart), "truncated"},
		{"truncated.mov", "video", truncated("video.mov", clip+h264), "truncated"},
		{"truncated.webm", "video", truncated("video.webm", clip+vp9), "truncated"},
	} {
		f.subtest(test.name+" as "+test.fileType, func(f *fixture) {
			f.wantUnsupported(object{"to": f.ana, "type": test.fileType, "file": object{"data": test.content, "filename": test.name}}, test.reason)
			f.wantNothingLeft(node, children)
		})
	}
	f.wantOnlyFile(f.sendFile("voice", mp3).ID)
	f.wantNothingLeft(node, children)
}

func TestHangingConverterIsStopped(t *testing.T) {
	t.Parallel()
	ffmpeg := newFakeFFmpeg(t, `trap "" TERM INT; exec sleep 3600`)
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--ffmpeg", string(ffmpeg)}})
	node, mp3 := f.runningNode(), f.generate("speech.mp3", tone)
	if !strings.Contains(node.Log(), "ffmpeg lacks an encoder") {
		t.Error("the node didn't try ffmpeg at startup")
	}

	children := f.childrenOf(node)
	f.wantUnsupported(f.fileRequest("voice", mp3), "ffmpeg stopped responding")
	f.wantNothingLeft(node, children)
	ffmpeg.repair(f)
	f.wantOnlyFile(f.sendFile("voice", mp3).ID)
}

func TestVideoArrivesOnceWhenItsOwnerIsKilledDuringConversion(t *testing.T) {
	t.Parallel()
	ffmpeg := newFakeFFmpeg(t, "while :; do :; done") // a busy converter isn't stopped as hung
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{"--ffmpeg", string(ffmpeg)}})
	owner, other := f.owner(f.accounts[0]), f.nonOwner(f.accounts[0])
	body, err := json.Marshal(f.fileRequest("video", f.generate("screen.webm", clip+vp9)))
	f.must(err)
	var first errgroup.Group
	first.Go(func() error {
		_, _, err := f.postSend(owner, "application/json", "video", body)
		return err
	})
	isConverter := func(pid int) bool { return slices.Contains(commandLine(pid), string(ffmpeg)) }
	var converters []int
	testwait.Eventually(t, "the converter to start", func() bool {
		converters = slices.DeleteFunc(f.childrenOf(owner), func(pid int) bool { return !isConverter(pid) })
		return len(converters) > 0
	})
	t.Cleanup(func() {
		if isConverter(converters[0]) {
			_ = syscall.Kill(converters[0], syscall.SIGKILL) // the test has already failed
		}
	})
	f.must(syscall.Kill(owner.PID(), syscall.SIGKILL)) // owner.Kill would signal the whole process group
	if first.Wait() == nil {
		t.Fatal("got a response before the owner was killed")
	}
	testwait.Eventually(t, "the converter to die with its node", func() bool { return !slices.ContainsFunc(converters, isConverter) })
	f.wantNoSpoolFiles()

	ffmpeg.repair(f)
	f.waitFailover(f.accounts, owner)
	var sent cluster.Sent
	for range 2 {
		status, response, err := f.postSend(other, "application/json", "video", body)
		if err != nil || status != http.StatusOK {
			t.Fatalf("got %d %s, %v", status, response, err)
		}
		f.must(json.Unmarshal(response, &sent))
		f.wantOnlyFile(sent.MessageID)
	}
	f.wantNoViolations(0)
}

// childFaults returns the page faults of a node's child processes that have ended. Unlike CPU time, they measure how much work the
// converters did regardless of the machine's load.
func (f *fixture) childFaults(n *cluster.Node) uint {
	f.t.Helper()
	p, err := procfs.NewProc(n.PID())
	f.must(err)
	stat, err := p.Stat()
	f.must(err)
	return stat.CMinFlt
}

func TestFileForSeveralPeopleIsConvertedAndUploadedOnce(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true})
	node := f.runningNode()
	start := f.childFaults(node)
	f.sendFile("voice", f.generate("first.mp3", tone))
	oneConversion := f.childFaults(node) - start

	mp3 := f.generate("second.mp3", tone+"-af volume=2")
	var people []string
	var g errgroup.Group
	for i := range 4 {
		people = append(people, f.addPhone(fmt.Sprint("Person ", i)))
	}
	for _, to := range people {
		body, err := json.Marshal(f.fileRequest("voice", mp3, object{"to": to}))
		f.must(err)
		g.Go(func() error {
			status, response, err := f.postSend(node, "application/json", to, body)
			if err == nil && status != http.StatusOK {
				err = fmt.Errorf("got %d %s", status, response)
			}
			return err
		})
	}
	f.must(g.Wait())
	last := f.sendFile("voice", mp3) // after the concurrent requests
	f.wantPlayable(last)
	for _, to := range people {
		testwait.Eventually(t, "the voice note for "+to, func() bool {
			inbox, err := f.Emulator.Inbox(waitCtx(t), to)
			f.must(err)
			return slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.File != nil && *m.File == *last.File })
		})
	}

	if faults := f.childFaults(node) - start; faults >= oneConversion*5/2 {
		t.Errorf("the converters caused %d page faults, want about %d for each of the 2 files", faults, oneConversion)
	}
	events, err := f.Emulator.Events(waitCtx(t), 0)
	f.must(err)
	uploads := slices.DeleteFunc(events, func(e referee.Event) bool {
		return e.Kind != referee.KindMedia || !strings.HasPrefix(e.Detail, "POST")
	})
	if len(uploads) != 2 {
		t.Errorf("got the uploads %+v, want one for each of the 2 files", uploads)
	}
}
