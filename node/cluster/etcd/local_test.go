package etcd

import "testing"

// The authority of a lone node passes the same tests as a real etcd.
func TestLoneAuthorityIsAnEtcd(t *testing.T) {
	isLone = true
	defer func() { isLone = false }()
	for name, test := range map[string]func(*testing.T){
		"cluster": TestCluster, "counter": TestStoreCounter, "owners": TestOwnerKeys, "lease": TestLeaseEndsWithItsKeys,
		"expiry": TestLeaseExpires, "names": TestNodeNameBelongsToOneProcess, "next lease": TestNodeKeyMovesToTheNextLease,
		"whose key": TestOwnerKeyMustMatchLeaseAndIncarnation, "accusation": TestRevokePeerLease, "secrets": TestNodesAgreeOnSecret,
		"view": TestViewFollows, "changes": TestChangedSignalsEveryChange, "members": TestMembersAreSorted,
		"unreadable keys": TestUnreadableKeys, "many keys": TestViewSeesManyKeysDeleted, "catching up": TestViewCatchesUp,
	} {
		t.Run(name, test)
	}
}
