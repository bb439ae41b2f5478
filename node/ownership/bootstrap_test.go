package ownership

import (
	"errors"
	"testing"
)

func TestRule1BootstrapSteps(t *testing.T) {
	a, b := Identity{"a", 1}, Identity{"b", 1}
	for name, c := range map[string]struct {
		found Found
		next  Birth
		err   error
	}{
		"both empty":                   {Found{}, BirthWriteStore, nil},
		"store written":                {Found{Store: a}, BirthWriteEtcd, nil},
		"etcd written":                 {Found{Store: a, Etcd: a, EtcdRevision: 2}, BirthMark, nil},
		"born":                         {Found{Store: a, Born: true, Etcd: a, EtcdRevision: 9, StoreRevision: 9}, BirthDone, nil},
		"another store":                {Found{Etcd: a}, 0, ErrOtherStore},
		"another etcd":                 {Found{Store: a, Etcd: b}, 0, ErrOtherStore},
		"another generation":           {Found{Store: a, Born: true, Etcd: Identity{"a", 2}}, 0, ErrOldStore},
		"etcd of an older generation":  {Found{Store: Identity{"a", 2}, Born: true, Etcd: a}, 0, ErrRestored},
		"new generation, etcd old":     {Found{Store: Identity{"a", 2}, Etcd: a, EtcdRevision: 8}, BirthRenewEtcd, nil},
		"new generation, etcd wiped":   {Found{Store: Identity{"a", 2}}, BirthWriteEtcd, nil},
		"new generation, another etcd": {Found{Store: Identity{"a", 2}, Etcd: b}, 0, ErrOtherStore},
		"store of an older generation": {Found{Store: a, Etcd: Identity{"a", 2}}, 0, ErrOldStore},
		"etcd wiped":                   {Found{Store: a, Born: true}, 0, ErrWiped},
		"etcd restored":                {Found{Store: a, Born: true, Etcd: a, EtcdRevision: 8, StoreRevision: 9}, 0, ErrRestored},
		"lineage not recorded yet":     {Found{Store: a, Born: true, Etcd: a, Is: Lineage{"d", 1}}, BirthLineage, nil},
		"lineage unchanged":            {Found{Store: a, Born: true, Etcd: a, Was: Lineage{"d", 1}, Is: Lineage{"d", 1}}, BirthDone, nil},
		"database failed over":         {Found{Store: a, Born: true, Etcd: a, Was: Lineage{"d", 1}, Is: Lineage{"d", 2}}, BirthLineage, nil},
		"another database":             {Found{Store: a, Born: true, Etcd: a, Was: Lineage{"d", 1}, Is: Lineage{"e", 1}}, 0, ErrOtherDatabase},
		"failed over, etcd wiped":      {Found{Store: a, Born: true, Was: Lineage{"d", 1}, Is: Lineage{"d", 2}}, 0, ErrWiped},
		"standby a moment behind": {Found{Store: a, Born: true, Etcd: a, Was: Lineage{"d", 1}, Is: Lineage{"d", 2},
			Copy: Copy{Counter: 7}, EtcdCounter: 7 + MaxMissing}, BirthLineage, nil},
		"old copy": {Found{Store: a, Born: true, Etcd: a, Copy: Copy{Counter: 7}, EtcdCounter: 8 + MaxMissing}, 0, ErrOldStore},
		"old copy in another database": {Found{Store: a, Born: true, Etcd: a, Was: Lineage{"d", 1}, Is: Lineage{"e", 1},
			EtcdCounter: 9}, 0, ErrOldStore},
		"old copy, promoted": {Found{Store: a, Born: true, Etcd: a, Was: Lineage{"d", 1}, Is: Lineage{"d", 2}, EtcdCounter: 9},
			0, ErrOldStore},
		"backup, etcd of the same age":    {Found{Store: a, Born: true, Etcd: a, Copy: Copy{Backup: BackupMade}}, 0, ErrOldStore},
		"backup, etcd wiped":              {Found{Store: a, Born: true, Copy: Copy{Backup: BackupMade}}, 0, ErrOldStore},
		"accepted backup":                 {Found{Store: a, Etcd: Identity{"a", 3}, Copy: Copy{Backup: BackupAccepted}}, BirthAccept, nil},
		"accepted, etcd wiped":            {Found{Store: a, Copy: Copy{Backup: BackupAccepted}}, BirthAccept, nil},
		"accepted, another etcd":          {Found{Store: a, Etcd: b, Copy: Copy{Backup: BackupAccepted}}, 0, ErrOtherStore},
		"counter of another store":        {Found{Store: a, Etcd: b, EtcdCounter: 9}, 0, ErrOtherStore},
		"data without counter or lineage": {Found{Store: a, Born: true, Etcd: a}, BirthDone, nil},
		"restored before marked":          {Found{Store: a, Etcd: a, EtcdRevision: 8, StoreRevision: 9}, 0, ErrRestored},
	} {
		next, err := c.found.Next()
		if next != c.next || !errors.Is(err, c.err) {
			t.Errorf("%s: %d, %v; want %d, %v", name, next, err, c.next, c.err)
		}
	}
}
