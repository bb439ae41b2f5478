package local

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/bench/testkit/testbin"
)

// The data of a killed etcd is loaded with exactly the keys, leases and revision that this etcd has after a restart.
func TestConversionMatchesEtcdRestart(t *testing.T) {
	testbin.Full(t)
	dir := filepath.Join(t.TempDir(), "[node]")
	rounds := 3
	if testbin.All() {
		rounds = 8
	}
	for range rounds {
		runUntilKilled(t, dir, 1+rand.IntN(1000), childHistory+"=yes")
		if rand.IntN(3) == 0 {
			tear(t, dir)
		}
		other := filepath.Join(t.TempDir(), "etcd")
		if err := os.CopyFS(other, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		var want []string
		withEtcd(t, other, func(c client) { want = contents(t, c.(*clientv3.Client)) })
		a := openAuthority(t, dir)
		if got := a.state.contents(); !slices.Equal(got, want) {
			t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		a.Close()
		if rand.IntN(2) == 0 {
			dir = other // the next process continues that log
		}
	}
}

func contents(t *testing.T, c *clientv3.Client) []string {
	t.Helper()
	ctx := testContext(t)
	keys, err := c.Get(ctx, "", clientv3.WithPrefix())
	if err != nil {
		t.Fatal(err)
	}
	leases, err := c.Leases(ctx)
	if err != nil {
		t.Fatal(err)
	}
	s := &state{revision: keys.Header.Revision, rows: make(map[string]row), leases: make(map[int64]int64)}
	for _, kv := range keys.Kvs {
		s.rows[string(kv.Key)] = row{KeyValue: kv}
	}
	for _, l := range leases.Leases {
		r, err := c.TimeToLive(ctx, l.ID)
		if err != nil {
			t.Fatal(err)
		}
		s.leases[int64(l.ID)] = r.GrantedTTL
	}
	return s.contents()
}

func (s *state) contents() []string {
	lines := []string{fmt.Sprint("revision ", s.revision)}
	for _, key := range slices.Sorted(maps.Keys(s.rows)) {
		kv := s.rows[key]
		lines = append(lines, fmt.Sprintf("%s=%s created %d, changed %d, version %d, lease %d",
			kv.Key, kv.Value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease))
	}
	for _, id := range slices.Sorted(maps.Keys(s.leases)) {
		lines = append(lines, fmt.Sprintf("lease %d lives %d s", id, s.leases[id]))
	}
	return lines
}

func logFiles(t *testing.T, dir string) []string {
	t.Helper()
	names, err := fs.Glob(os.DirFS(dir), "member/wal/*.wal")
	if err != nil || len(names) == 0 {
		t.Fatalf("no log: %v", err)
	}
	for i, name := range names {
		names[i] = filepath.Join(dir, name)
	}
	return names
}

// tear truncates the log within its last entry.
func tear(t *testing.T, dir string) {
	t.Helper()
	files := logFiles(t, dir)
	last := files[len(files)-1]
	content, err := os.ReadFile(last)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(last, int64(len(bytes.TrimRight(content, "\x00"))-1)); err != nil {
		t.Fatal(err)
	}
}

// An unreadable log is an error that describes the remedy, and no file changes. Treating a lost part as a torn last
// entry would lose owners.
func TestDamagedLog(t *testing.T) {
	intact := t.TempDir()
	runUntilKilled(t, intact, 1000, childHistory+"=yes")
	for name, damage := range map[string]func(file string) error{
		"a file ends early": func(file string) error { return os.Truncate(file, 1000) },
		"a file is missing": os.Remove,
		"other content": func(file string) error {
			content, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			content[1000] ^= 0xff
			return os.WriteFile(file, content, 0o600)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(intact)); err != nil {
				t.Fatal(err)
			}
			files := logFiles(t, dir)
			if len(files) < 3 {
				t.Fatalf("%d log files, want at least 3", len(files))
			}
			if err := damage(files[len(files)-2]); err != nil {
				t.Fatal(err)
			}
			before := tree(t, memberDir(dir))
			for range 2 {
				_, err := Open(testContext(t), Config{Dir: dir, Log: quiet})
				if err == nil || !strings.Contains(err.Error(), dir) || !strings.Contains(err.Error(), "move") {
					t.Errorf("got %v", err)
				}
			}
			if !maps.Equal(before, tree(t, memberDir(dir))) {
				t.Error("the directory has changed")
			}
		})
	}
}

// tree returns the content of all files in a directory.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, path))
		all[path] = string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
