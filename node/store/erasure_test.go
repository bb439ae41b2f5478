package store_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/contacts"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// ownerOf returns the column that assigns the rows of a table to an account or its device, and the value for this account.
func ownerOf(table schema.Table, c ownership.Cliente, device *wastore.Device) (column string, value any) {
	if table.Account != "" {
		return table.Account, int64(c)
	}
	return table.Device, device.ID.String()
}

// countOwnRows returns the number of an account's rows in each table that has rows of accounts or devices.
func countOwnRows(t *testing.T, s *store.Store, c ownership.Cliente, device *wastore.Device) map[string]int {
	t.Helper()
	counts := make(map[string]int)
	for _, table := range schema.Tables {
		if column, value := ownerOf(table, c, device); column != "" {
			var n int
			if err := s.DB.RawDB.QueryRow("SELECT count(*) FROM "+table.Name+" WHERE "+column+" = $1", value).Scan(&n); err != nil {
				t.Fatal(table.Name, err)
			}
			counts[table.Name] = n
		}
	}
	return counts
}

// insertAnyRow inserts a row of an account, with an arbitrary value of the right type in each other column.
func insertAnyRow(t *testing.T, s *store.Store, table schema.Table, c ownership.Cliente, device *wastore.Device) {
	t.Helper()
	query := `SELECT column_name || ' ' || data_type FROM information_schema.columns
		WHERE table_schema = 'public' AND table_name = '%s' ORDER BY ordinal_position`
	if s.DB.Kind() == "sqlite" {
		query = "SELECT name || ' ' || type FROM pragma_table_info('%s') ORDER BY cid"
	}
	owner, ownerValue := ownerOf(table, c, device)
	var values []any
	var parameters []string
	for i, column := range storetest.Column(t, s, fmt.Sprintf(query, table.Name)) {
		var value any = 1
		switch name, kind, _ := strings.Cut(strings.ToLower(column), " "); {
		case name == owner:
			value = ownerValue
		case table.Name == "webhook_deliveries" && name == "events": // Erase counts them
			value = "[1]"
		case kind == "text":
			value = "of " + c.String()
		case kind == "bytea", kind == "blob":
			value = make([]byte, 32)
		case strings.HasPrefix(kind, "bool"):
			value = false
		}
		values, parameters = append(values, value), append(parameters, fmt.Sprint("$", i+1))
	}
	if _, err := s.DB.RawDB.Exec("INSERT INTO "+table.Name+" VALUES ("+strings.Join(parameters, ", ")+")", values...); err != nil {
		t.Fatalf("%s needs a row that this test can't make up; add one to seed: %v", table.Name, err)
	}
}

// accountInEveryTable returns a paired account that has a row in every table of accounts and devices.
func accountInEveryTable(t *testing.T, s *store.Store, c ownership.Cliente) (*wastore.Device, ownership.Token) {
	t.Helper()
	a, device, hold := storetest.PairedAccount(t, s, c, 1, storetest.Phone(9000+int(c)).User)
	seed(t, a, device)
	learnPairs(t, device, int(c))
	if err := a.NumberForms.PutForm(storetest.Context(t), "541100000003", "5491100000003"); err != nil {
		t.Fatal(err)
	}
	hold.End(ownership.ErrReleased)
	a.Guard.Quiesce()
	if _, err := s.DB.Exec(storetest.Context(t), "INSERT INTO plans VALUES ($1, 0, 0, 0, 1000, 0, 0)", int64(c)); err != nil {
		t.Fatal(err)
	}

	counts := countOwnRows(t, s, c, device)
	for _, table := range schema.Tables {
		// A row in forgotten_devices would mark the device for deletion. Erase adds that row itself.
		if n, ok := counts[table.Name]; ok && n == 0 && table.Kept == "" && table.Name != "forgotten_devices" {
			insertAnyRow(t, s, table, c, device)
		}
	}
	return device, hold.Token()
}

func learnPairs(t *testing.T, device *wastore.Device, people ...int) {
	t.Helper()
	var pairs []wastore.LIDMapping
	for _, i := range people {
		pairs = append(pairs, wastore.LIDMapping{LID: storetest.LID(i), PN: storetest.Phone(i)})
	}
	if err := device.LIDs.PutManyLIDMappings(storetest.Context(t), pairs); err != nil {
		t.Fatal(err)
	}
}

// wantPairs checks that exactly these people have a pair, and are named in known_numbers.
func wantPairs(t *testing.T, s *store.Store, people ...int) {
	t.Helper()
	var want []string
	for _, i := range people {
		want = append(want, storetest.Phone(i).User)
	}
	for _, table := range []string{"whatsmeow_lid_map", "known_numbers"} {
		if got := storetest.Column(t, s, "SELECT DISTINCT pn FROM "+table+" ORDER BY pn"); !slices.Equal(got, want) {
			t.Errorf("%s has the numbers %v, want %v", table, got, want)
		}
	}
}

// A new table fails this test until Erase deletes its rows, or schema.Tables says why they stay.
func TestEraseLeavesNoRowInAnyTable(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		device, token := accountInEveryTable(t, s, 5)
		otherDevice, _ := accountInEveryTable(t, s, 6)
		otherBefore := countOwnRows(t, s, 6, otherDevice)
		runEraser(t, s)
		if err := errors.Join(s.Eraser.Erase(ctx, 5, token), s.Eraser.Finish(ctx, 5)); err != nil {
			t.Fatal(err)
		}
		left, other := countOwnRows(t, s, 5, device), countOwnRows(t, s, 6, otherDevice)
		for _, table := range schema.Tables {
			if n := left[table.Name]; table.Shared == "" && (n > 0) != (table.Kept != "") {
				t.Errorf("%s has %d rows of the erased account; the reason to keep any is %q", table.Name, n, table.Kept)
			}
			if other[table.Name] != otherBefore[table.Name] {
				t.Errorf("%s has %d rows of the other account, want %d", table.Name, other[table.Name], otherBefore[table.Name])
			}
		}
		wantPairs(t, s, 6)
		if got := storetest.Column(t, s, "SELECT asked FROM number_forms"); !slices.Equal(got, []string{"6/541100000003"}) {
			t.Errorf("number_forms has %v, want only the other account's row", got)
		}
	})
}

func TestPairIsDeletedWithTheLastAccountThatKnowsIt(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, first, hold := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		a, second, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		many := make([]int, contacts.WriteBatchSize+10)
		for i := range many {
			many[i] = 1 + i
		}
		learnPairs(t, first, many...)
		learnPairs(t, second, 1, 2)
		if err := s.Eraser.Erase(ctx, 51, hold.Token()); err != nil {
			t.Fatal(err)
		}
		wantPairs(t, s, 1, 2)
		if err := a.Purge.ErasePerson(ctx, []string{storetest.Phone(1).String()}, nil); err != nil {
			t.Fatal(err)
		}
		wantPairs(t, s, 2)
		if got := storetest.VisiblePhone(t, second, storetest.LID(1)); got != "" {
			t.Errorf("the number %s is still cached", got)
		}
		learnPairs(t, second, 1) // the cache must not take the pair for stored
		wantPairs(t, s, 1, 2)
	})
}

func TestPairWithoutARecordOfWhoKnowsItStays(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, device, hold := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		storetest.Exec(t, s, fmt.Sprintf("INSERT INTO whatsmeow_lid_map (lid, pn) VALUES ('%s', '%s')", storetest.LID(1).User,
			storetest.Phone(1).User))
		learnPairs(t, device, 1)
		if err := s.Eraser.Erase(storetest.Context(t), 51, hold.Token()); err != nil {
			t.Fatal(err)
		}
		if got := storetest.Column(t, s, "SELECT pn FROM whatsmeow_lid_map"); len(got) != 1 {
			t.Errorf("got the pairs %v, want the one that other accounts may know", got)
		}
	})
}

// Without its row for account 0, the pair would count as a legacy pair, which more accounts can see and no deletion removes.
func TestPairThatIsLearnedDuringItsDeletionStaysPrivate(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewPostgres(t), "n1"), storetest.Context(t)
	_, first, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
	_, second, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
	learnPairs(t, first, 1)
	learned := make(chan error, 1)
	err := s.DB.DoTxn(ctx, nil, func(txCtx context.Context) error {
		_, err := s.DB.Exec(txCtx, "SET LOCAL idle_in_transaction_session_timeout = 0")
		_, forgetErr := contacts.ForgetKnown(txCtx, s.DB, "DELETE FROM known_numbers WHERE cliente = 51")
		go func() { learned <- second.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)) }()
		testwait.Eventually(t, "the other account to wait for the deletion", func() bool {
			return len(storetest.Column(t, s,
				"SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")) > 0
		})
		return errors.Join(err, forgetErr)
	})
	if err := errors.Join(err, <-learned); err != nil {
		t.Fatal(err)
	}
	wantPairs(t, s, 1)
	if got := storetest.Column(t, s, "SELECT cliente FROM known_numbers ORDER BY cliente"); !slices.Equal(got, []string{"0", "52"}) {
		t.Errorf("got rows for the accounts %v, want 0 and 52", got)
	}
}

func TestSweepDeletesPairsThatNoAccountKnows(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, first, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		_, second, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		learnPairs(t, first, 1, 2, 3, 4, 5)
		learnPairs(t, second, 3)
		storetest.Exec(t, s, "DELETE FROM known_numbers WHERE cliente = 51") // as the previous release erases an account
		sweepAll(t, s, 2)
		wantPairs(t, s, 3)
	})
}

func TestErasureIsAnnouncedAndFinishedByAnyNode(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, other, ctx := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2"), storetest.Context(t)
		a, _, hold := storetest.PairedAccount(t, s, 5, 10, storetest.Phone(9001).User)
		before := storetest.DumpTables(t, s)
		if found, err := other.Eraser.EraseRemains(ctx, 5); found || err != nil || storetest.DumpTables(t, s) != before {
			t.Errorf("for an account that exists: got %v, %v; want false and no change", found, err)
		}
		if err := a.Container.SetDesired(ctx, account.Deleted); err != nil {
			t.Fatal(err)
		}
		if found, err := other.Eraser.EraseRemains(ctx, 5); !found || err == nil {
			t.Errorf("before the account is erased: got %v, %v; want true and an error", found, err)
		}
		if err := s.Eraser.Erase(ctx, 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		if erased, err := other.Eraser.RecentlyErased(ctx, time.Hour); err != nil || !slices.Equal(erased, []ownership.Cliente{5}) {
			t.Errorf("got the erased accounts %v, %v", erased, err)
		}
		runEraser(t, other)
		storetest.Must(t, other.Eraser.Finish(ctx, 5))
		if found, err := other.Eraser.EraseRemains(ctx, 5); found || err != nil {
			t.Errorf("after the deletion has finished: got %v, %v; want false", found, err)
		}
	})
}

func TestResumeErasesOnlyADeletedAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, hold := storetest.PairedAccount(t, s, 5, 10, storetest.Phone(9001).User)
		runEraser(t, s)
		for _, step := range []struct {
			desired account.Desired
			rows    int
		}{{account.Stopped, 1}, {account.Deleted, 0}} {
			if err := errors.Join(a.Container.SetDesired(ctx, step.desired), s.Eraser.Resume(ctx, 5, hold.Token())); err != nil {
				t.Fatal(err)
			}
			if got := storetest.Column(t, s, "SELECT jid FROM whatsmeow_device"); len(got) != step.rows {
				t.Errorf("a %s account has the devices %v, want %d", step.desired, got, step.rows)
			}
		}
	})
}
