package main

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"

	"session-manager/node/ownership"
)

// createGatewayDB creates another gateway's database and returns its path. A number prefixed with "-" was never fully
// paired.
func createGatewayDB(t *testing.T, numbers ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "whatsapp.db")
	container, err := sqlstore.New(t.Context(), "sqlite", "file:"+file+"?_pragma=foreign_keys(1)", nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, number := range numbers {
		number, unfinished := strings.CutPrefix(number, "-")
		device := container.NewDevice()
		device.ID = &types.JID{User: number, Device: 1, Server: types.DefaultUserServer}
		device.Account = &waAdv.ADVSignedDeviceIdentity{
			Details: []byte{1}, AccountSignature: make([]byte, 64), AccountSignatureKey: make([]byte, 32), DeviceSignature: make([]byte, 64),
		}
		if err = device.Save(t.Context()); err == nil && !unfinished {
			var preKeys []*keys.PreKey
			if preKeys, err = device.PreKeys.GetOrGenPreKeys(t.Context(), 5); err == nil {
				err = device.PreKeys.MarkPreKeysAsUploaded(t.Context(), preKeys[4].KeyID)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := container.Close(); err != nil {
		t.Fatal(err)
	}
	return file
}

// initStore creates a store in data as a node's first start would.
func initStore(t *testing.T, data string) {
	t.Helper()
	if err := openStore(t, data).Identity.PutIdentity(t.Context(), ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Fatal(err)
	}
}

// runCombined runs a command and returns its exit code and its combined output.
func runCombined(args ...string) (int, string) {
	var out, errOut bytes.Buffer
	code := run(args, &out, &errOut)
	return code, out.String() + errOut.String()
}

// TestImportAndExport runs a sequence of commands as an operator would, including mistakes.
func TestImportAndExport(t *testing.T) {
	const ana, beto, carla, dora = "5491100000051", "5491100000052", "5491100000053", "5491100000054"
	data, file := t.TempDir(), createGatewayDB(t, ana, beto, "-"+carla, dora)
	initStore(t, data)
	from, listFile := "sqlite:"+file, filepath.Join(t.TempDir(), "accounts.txt")
	if err := os.WriteFile(listFile, fmt.Appendf(nil, "# moved today\n\n%s=51\n +%s = 52\n%s=53\n", ana, beto, carla), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		args string
		code int
		want []string
	}{
		{"import", 2, []string{"--from"}},
		{"import --from mysql://root@db/wa", 2, []string{"expected sqlite:FILE or postgres://USER@HOST/DATABASE"}},
		{"import --from FILE --as ANA", 2, []string{"is not PHONE=ID"}},
		{"import --from FILE --as %=51", 2, []string{"is not PHONE=ID"}},
		{"import --from FILE --as ANA=x", 2, []string{"must be a positive integer"}},
		{"import --from FILE --as ANA=51 --as BETO=51", 2, []string{"account 51 is listed twice"}},
		{"import --from FILE --as ANA=51 --as ANA=52", 2, []string{"is listed twice"}},
		{"import --from FILE --as @/nowhere", 2, []string{"/nowhere"}},
		{"import --from sqlite:/nowhere/wa.db", 1, []string{"/nowhere/wa.db"}},
		{"import --from file::memory:?cache=shared", 2, []string{"in-memory database"}},
		{"import --from FILE", 0, []string{ana + ":1@s.whatsapp.net", carla + ":1@s.whatsapp.net", "never fully linked", "--as " + ana + "=51"}},
		{"import --from FILE --as ANA=51 --data DATA", 0, []string{ana + ":1@s.whatsapp.net would become account 51", "--yes"}},
		{"import --from FILE --as MANY --data DATA --yes", 1, []string{
			ana + ":1@s.whatsapp.net is now account 51", beto + ":1@s.whatsapp.net is now account 52",
			carla + ":1@s.whatsapp.net was never fully linked (it has no pre-keys); link it again", "1 of 3 accounts was not moved"}},
		{"import --from FILE --as ANA=51 --data DATA --yes", 0, []string{"is already imported as account 51"}},
		{"import --from FILE --as ANA:1@s.whatsapp.net=54 --data DATA --yes", 1, []string{"was already imported as account 51"}},
		{"import --from FILE --as 5491100000099=54 --data DATA --yes", 1, []string{"has no account 5491100000099"}},
		{"import --from FILE --as DORA=54 --data DATA --yes --keep-source", 0, []string{"will break these accounts", "is now account 54"}},
		{"import --from FILE", 0, []string{dora + ":1@s.whatsapp.net"}},
		{"export 51 --to FILE --data DATA", 1, []string{"account 51 is running; stop it first (POST /session/stop)"}},
		{"export x --to FILE --data DATA", 2, []string{"must be a positive integer"}},
		{"export 99 --to FILE --data DATA", 1, []string{"account 99 is not linked"}},
		{"export 51 --to sqlite:/nowhere/wa.db --data DATA", 2, []string{"directory must exist"}},
	} {
		args := strings.NewReplacer("FILE", from, "DATA", data, "MANY", "@"+listFile, "ANA", ana, "BETO", beto, "DORA", dora).Replace(step.args)
		code, text := runCombined(strings.Fields(args)...)
		if code != step.code || slices.ContainsFunc(step.want, func(s string) bool { return !strings.Contains(text, s) }) {
			t.Errorf("%s\nexit code %d, want %d, with %q in\n%s", step.args, code, step.code, step.want, text)
		}
	}
	if _, text := runCombined("import", "--from", from); strings.Contains(text, ana) || strings.Contains(text, beto) {
		t.Errorf("moved accounts are still in the source:\n%s", text)
	}
}

func TestImportAcceptsTheURIsThatGatewaysUse(t *testing.T) {
	const ana = "5491100000051"
	dir := filepath.Join(t.TempDir(), "my gateway")
	if err := os.Rename(filepath.Dir(createGatewayDB(t, ana)), dir); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	escaped := strings.ReplaceAll(dir, " ", "%20")
	for _, from := range []string{
		"file:whatsapp.db?_foreign_keys=on", "file:" + dir + "/whatsapp.db", "file://" + escaped + "/whatsapp.db?_pragma=foreign_keys(1)",
		"sqlite:whatsapp.db?_foreign_keys=on", "sqlite:file:whatsapp.db?_foreign_keys=on&cache=shared",
	} {
		if code, text := runCombined("import", "--from", from); code != 0 || !strings.Contains(text, ana) {
			t.Errorf("--from %s: exit code %d, %s", from, code, text)
		}
	}
}

func TestImportCreatesTheStoreOfANewInstallation(t *testing.T) {
	const ana = "5491100000051"
	data := filepath.Join(t.TempDir(), "data")
	command := []string{"import", "--from", "sqlite:" + createGatewayDB(t, ana), "--as", ana + "=51", "--data", data}
	if code, text := runCombined(command...); code != 0 || !strings.Contains(text, "would become account 51") {
		t.Errorf("dry run: exit code %d, %s", code, text)
	}
	if _, err := os.Stat(data); !os.IsNotExist(err) {
		t.Errorf("the dry run created %s: %v", data, err)
	}
	code, text := runCombined(append(command, "--yes")...)
	if code != 0 || !strings.Contains(text, "is now account 51") || !strings.Contains(text, "no node has used this database yet") {
		t.Errorf("exit code %d, %s", code, text)
	}
	if known, err := openStore(t, data).Accounts.Exists(t.Context(), 51); !known {
		t.Errorf("the new store lacks the account: %v", err)
	}
}

func TestImportStopsAtAnUnknownTableWithRowsOfTheAccount(t *testing.T) {
	const ana, beto = "5491100000051", "5491100000052"
	data, file := t.TempDir(), createGatewayDB(t, ana, beto)
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec(`CREATE TABLE whatsmeow_labels (name TEXT, owner TEXT REFERENCES whatsmeow_device (jid) ON DELETE CASCADE);
		INSERT INTO whatsmeow_labels VALUES ('paid', '` + ana + `:1@s.whatsapp.net')`)
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	code, text := runCombined("import", "--from", "sqlite:"+file, "--as", ana+"=51", "--as", beto+"=52", "--data", data, "--yes")
	if code != 1 || !strings.Contains(text, ana+":1@s.whatsapp.net has rows in whatsmeow_labels") ||
		!strings.Contains(text, "is now account 52") {
		t.Errorf("exit code %d, %s", code, text)
	}
	_, text = runCombined("import", "--from", "sqlite:"+file)
	if !strings.Contains(text, ana) || !strings.Contains(text, "whatsmeow_labels") {
		t.Errorf("the other gateway lost the account or its rows:\n%s", text)
	}
}

// The accounts after the interrupted one are skipped without an error message for each.
func TestInterruptSkipsRemainingAccounts(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	var errOut bytes.Buffer
	started := 0
	err := moveEach(ctx, streams{nil, &errOut}, []int{1, 2, 3, 4}, func(n int) error {
		if started++; n == 2 {
			interrupt()
		}
		return ctx.Err()
	})
	if started != 2 || strings.Count(errOut.String(), "\n") != 1 ||
		fmt.Sprint(err) != "3 of 4 accounts were not moved; run the command again" {
		t.Errorf("started %d moves, want 2; stderr %q, error %v", started, errOut.String(), err)
	}
}

// The password is part of the connection URL, but never of a message.
func TestPasswordsStayOutOfMessages(t *testing.T) {
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("p@ss word\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for location, password := range map[string]string{
		"postgres://evo@db/auth?sslmode=disable": file, "postgres://evo:p%40ss%20word@db/auth?sslmode=disable": "",
	} {
		fullURL, displayName, err := resolveDatabase("--from", location, password)
		if err != nil || fullURL != "postgres://evo:p%40ss%20word@db/auth?sslmode=disable" || displayName != "postgres://evo@db/auth" {
			t.Errorf("%q, %q, %v", fullURL, displayName, err)
		}
	}
	if _, _, err := resolveDatabase("--from", "postgres://evo:secret%zz@db/auth", ""); err == nil || strings.Contains(err.Error(), "secret") {
		t.Error(err)
	}
}
