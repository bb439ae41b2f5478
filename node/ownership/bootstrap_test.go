package ownership

import (
	"errors"
	"strings"
	"testing"
)

func TestRule1BootstrapSteps(t *testing.T) {
	a, b := Identity{"a", 1}, Identity{"b", 1}
	for name, c := range map[string]struct {
		found BootstrapState
		next  BootstrapStep
		err   error
	}{
		"both empty":    {BootstrapState{}, BootstrapWriteStore, nil},
		"store written": {BootstrapState{Store: a}, BootstrapWriteEtcd, nil},
		"etcd written":  {BootstrapState{Store: a, Etcd: a, EtcdRevision: 2}, BootstrapMarkStore, nil},
		"born": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, EtcdRevision: 9, StoreRevision: 9},
			BootstrapDone, nil},
		"another store":                {BootstrapState{Etcd: a}, 0, ErrOtherStore},
		"another etcd":                 {BootstrapState{Store: a, Etcd: b}, 0, ErrOtherStore},
		"another generation":           {BootstrapState{Store: a, Bootstrapped: true, Etcd: Identity{"a", 2}}, 0, ErrOldStore},
		"etcd of an older generation":  {BootstrapState{Store: Identity{"a", 2}, Bootstrapped: true, Etcd: a}, 0, ErrRestored},
		"new generation, etcd old":     {BootstrapState{Store: Identity{"a", 2}, Etcd: a, EtcdRevision: 8}, BootstrapReplaceEtcd, nil},
		"new generation, etcd wiped":   {BootstrapState{Store: Identity{"a", 2}}, BootstrapWriteEtcd, nil},
		"new generation, another etcd": {BootstrapState{Store: Identity{"a", 2}, Etcd: b}, 0, ErrOtherStore},
		"store of an older generation": {BootstrapState{Store: a, Etcd: Identity{"a", 2}}, 0, ErrOldStore},
		"etcd wiped":                   {BootstrapState{Store: a, Bootstrapped: true}, 0, ErrWiped},
		"etcd restored": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, EtcdRevision: 8, StoreRevision: 9}, 0,
			ErrRestored},
		"lineage not recorded yet": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Current: Lineage{"d", 1, ""}},
			BootstrapRecordLineage, nil},
		"lineage unchanged": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Recorded: Lineage{"d", 1, ""},
			Current: Lineage{"d", 1, ""}}, BootstrapDone, nil},
		"database failed over": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Recorded: Lineage{"d", 1, ""},
			Current: Lineage{"d", 2, ""}}, BootstrapRecordLineage, nil},
		"another database": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Recorded: Lineage{"d", 1, ""},
			Current: Lineage{"e", 1, ""}}, 0, ErrOtherDatabase},
		"failed over, etcd wiped": {BootstrapState{Store: a, Bootstrapped: true, Recorded: Lineage{"d", 1, ""}, Current: Lineage{"d", 2, ""}}, 0,
			ErrWiped},
		"standby a moment behind": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a,
			Recorded: Lineage{"d", 1, ""}, Current: Lineage{"d", 2, ""},
			Copy: Copy{Counter: 7}, EtcdCounter: 7 + MaxCounterLag}, BootstrapRecordLineage, nil},
		"old copy": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Copy: Copy{Counter: 7}, EtcdCounter: 8 + MaxCounterLag}, 0,
			ErrOldStore},
		"old copy in another database": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Recorded: Lineage{"d", 1, ""},
			Current:     Lineage{"e", 1, ""},
			EtcdCounter: 9}, 0, ErrOldStore},
		"old copy, promoted": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Recorded: Lineage{"d", 1, ""}, Current: Lineage{"d", 2, ""},
			EtcdCounter: 9},
			0, ErrOldStore},
		"backup, etcd of the same age": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a, Copy: Copy{Backup: BackupMade}}, 0,
			ErrOldStore},
		"backup, etcd wiped": {BootstrapState{Store: a, Bootstrapped: true, Copy: Copy{Backup: BackupMade}}, 0, ErrOldStore},
		"accepted backup": {BootstrapState{Store: a, Etcd: Identity{"a", 3}, Copy: Copy{Backup: BackupAccepted}},
			BootstrapAcceptBackup, nil},
		"accepted, etcd wiped":            {BootstrapState{Store: a, Copy: Copy{Backup: BackupAccepted}}, BootstrapAcceptBackup, nil},
		"accepted, another etcd":          {BootstrapState{Store: a, Etcd: b, Copy: Copy{Backup: BackupAccepted}}, 0, ErrOtherStore},
		"counter of another store":        {BootstrapState{Store: a, Etcd: b, EtcdCounter: 9}, 0, ErrOtherStore},
		"data without counter or lineage": {BootstrapState{Store: a, Bootstrapped: true, Etcd: a}, BootstrapDone, nil},
		"restored before marked":          {BootstrapState{Store: a, Etcd: a, EtcdRevision: 8, StoreRevision: 9}, 0, ErrRestored},
	} {
		next, err := c.found.Next()
		if next != c.next || !errors.Is(err, c.err) {
			t.Errorf("%s: %d, %v; want %d, %v", name, next, err, c.next, c.err)
		}
	}
}

func TestRule1RestoredStoreDoesNoHarm(t *testing.T) {
	original, drill := Identity{"a", 1}, Identity{"a", 2}
	accepted := Copy{Backup: BackupSuspended}
	bound := Copy{Restore: Restore{Suspended: true}}

	for name, row := range map[string]struct {
		state BootstrapState
		want  error
	}{
		"the original's etcd":     {BootstrapState{Store: drill, Etcd: original, Copy: accepted, EtcdMembers: 1}, ErrOriginalAlive},
		"that etcd after its own": {BootstrapState{Store: drill, Etcd: original, Copy: bound, EtcdMembers: 1}, ErrOriginalAlive},
		"the original is stopped": {BootstrapState{Store: drill, Etcd: original, Copy: accepted}, nil},
		"a second node":           {BootstrapState{Store: drill, Etcd: drill, Copy: bound, EtcdMembers: 1}, nil},

		"a dump": {BootstrapState{Store: original, Recorded: Lineage{Table: "1"}, Current: Lineage{Table: "2"}}, ErrOtherDatabase},
	} {
		if _, err := row.state.Next(); !errors.Is(err, row.want) {
			t.Errorf("%s: got %v, want %v", name, err, row.want)
		}
	}
}

func TestErrorsOfferAcceptBackupFirst(t *testing.T) {
	for _, err := range []error{ErrWiped, ErrOtherDatabase, ErrRestored} {
		if before, _, _ := strings.Cut(err.Error(), "new-generation"); !strings.Contains(before, "accept-backup") {
			t.Errorf("got %q", err)
		}
	}
}
