package session

import (
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// listGroup makes a group count as listed, with this subject.
func (acct *fakeAccount) listGroup(group, subject string) {
	acct.update(func() { acct.subjects = map[string]string{group: subject} })
}

func (fx *fixture) waitSubject(acct *fakeAccount, group, want string) {
	fx.t.Helper()
	fx.eventually("the subject "+want, func() (ok bool) {
		acct.update(func() { ok = acct.subjects[group] == want })
		return ok
	})
}

// addGroupAndRestart adds a group of which the session that it returns has had no notification.
func (fx *fixture) addGroupAndRestart(acct *fakeAccount) (s *Session, group string) {
	fx.t.Helper()
	s = fx.pair(acct)
	group, err := fx.emu.AddGroup("Family", []string{friend, mine})
	fx.must(err)
	fx.waitEvent(acct, 0, account.EventGroupJoined)
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "handled after the notification was acknowledged"})
	stopNow(fx.t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	return s, group
}

func TestGroupWithoutSubjectIsQueriedOnce(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	_, group := fx.addGroupAndRestart(acct)
	acct.listGroup(group, "")
	for range 3 {
		fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "hola"})
		fx.waitSubject(acct, group, "Family")
	}
	_, err := fx.emu.ChangeGroup(group, server.GroupChange{Subject: new("Relatives")})
	fx.must(err)
	fx.waitSubject(acct, group, "Relatives")
	acct.update(func() {
		if acct.subjectReads != 1 {
			t.Errorf("the subject was checked %d times, want once", acct.subjectReads)
		}
	})
}

func TestSubjectFromJoiningNeedsNoQuery(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	fx.pair(acct)
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query", Code: 403})
	group, err := fx.emu.AddGroup("Family", []string{friend, mine})
	fx.must(err)
	fx.waitEvent(acct, 0, account.EventGroupJoined)
	acct.listGroup(group, "")
	fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "hola"})
	fx.waitSubject(acct, group, "Family")
}

func TestOutdatedSubjectIsReplaced(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s, group := fx.addGroupAndRestart(acct)

	acct.listGroup(group, "before the list")
	fx.listGroups(s, account.ListGroups{})
	fx.waitSubject(acct, group, "Family")

	acct.listGroup(group, "before the send")
	fx.mustSend(s, "k", textTo(group, "hola"))
	fx.waitSubject(acct, group, "Family")

	acct.listGroup(group, "before the missed notification")
	fx.sendStanza(`{"tag":"ib","content":[{"tag":"dirty","attrs":{"type":"groups","timestamp":"1"}}]}`)
	fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "hola"})
	fx.waitSubject(acct, group, "Family")
}
