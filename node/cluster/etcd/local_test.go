package etcd

import "testing"

// The authority of a lone node passes the same tests as a real etcd.
func TestLoneAuthorityIsAnEtcd(t *testing.T) {
	isLone = true
	defer func() { isLone = false }()
	for name, test := range map[string]func(*testing.T){
		"cluster": TestCluster, "counter": TestStoreCounter, "owners": TestOwnerKeys, "lease": TestLeaseEndsWithItsKeys,
		"expiry": TestLeaseExpires, "names": TestNodeNameBelongsToOneProcess, "next lease": TestNodeKeyMovesToTheNextLease,
		"whose key": TestOwnerKeyIsMineByLeaseAndIncarnation, "accusation": TestAccusation, "secrets": TestFaultC6SecretsInEtcd,
		"view": TestViewFollows, "changes": TestChangedWakesOnceForEachLook, "members": TestMembersAreSorted,
		"unreadable keys": TestUnreadableKeys, "many keys": TestViewSeesManyKeysGo, "catching up": TestViewCatchesUp,
	} {
		t.Run(name, test)
	}
}
