package seal

import (
	"encoding/base64"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var someKey = base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", keySize)))

func TestInvalidKeyFilesAreRejectedWithoutQuotingThem(t *testing.T) {
	for text, want := range map[string]string{
		"":                                    "no master key",
		"# only a comment\n":                  "no master key",
		someKey:                               "line 1 is not",
		"0 " + someKey:                        "line 1 is not",
		"\n1 " + someKey[:40]:                 "line 2 is not",
		"1 " + someKey + " " + someKey:        "line 1 is not",
		"2 " + someKey + "\n1 " + someKey:     "must ascend",
		"1 " + someKey + "\n1 " + someKey:     "must ascend",
		strings.Repeat("#", maxKeyFileSize+1): "too large",
	} {
		path := filepath.Join(t.TempDir(), "keys")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, use := range []func(string) (*MasterKeys, error){ReadKeyFile, AppendKey} {
			if _, err := use(path); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), someKey[:20]) {
				t.Errorf("%.60q: got %v, want an error with %q and no key", text, err, want)
			}
		}
		if after, _ := os.ReadFile(path); string(after) != text {
			t.Errorf("%.60q: the file was changed", text)
		}
	}
}

// The ID is stored in databases, so its derivation must never change.
func TestMasterIDDependsOnlyOnNumberAndKey(t *testing.T) {
	for _, text := range []string{"7 " + someKey, "\ufeff# saved on Windows\r\n\r\n  7\t" + someKey + " \r\n"} {
		keys, err := ParseKeys(text)
		if want := MasterID("7:6ce26e83a35f34ce"); err != nil || keys.Last() != want {
			t.Errorf("%q: got %v, %v; want %s", text, keys.IDs(), err, want)
		}
	}
}

func TestKeyFileIsPrivateAndNeverOverwritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	created, err := CreateKeyFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v; want mode 0600", info, err)
	}
	if _, err := CreateKeyFile(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("creating it again: got %v, want ErrExist", err)
	}
	if read, err := ReadKeyFile(path); err != nil || !slices.Equal(read.IDs(), created.IDs()) {
		t.Errorf("got %v, %v; want %v", read.IDs(), err, created.IDs())
	}
}

func TestAppendKeyContinuesAfterTheLastNumber(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(path, []byte("7 "+someKey), 0o600); err != nil { // without a final newline
		t.Fatal(err)
	}
	keys, err := AppendKey(path)
	if err != nil || len(keys.IDs()) != 2 || !strings.HasPrefix(string(keys.Last()), "8:") {
		t.Errorf("got %v, %v; want keys 7 and 8", keys.IDs(), err)
	}
}
