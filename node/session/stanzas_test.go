package session

import (
	"context"
	"encoding/json"
	"log/slog"
	"testing"

	"go.mau.fi/whatsmeow"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
)

// Our hand-written stanzas are tested only against the emulator, while whatsmeow's are used against WhatsApp every day.
// So each of ours is compared with the stanza of whatsmeow's closest public function. A new hand-written stanza needs a
// row here.
//
// Prefer whatsmeow's function, called through conn.Conn.RunOnce or RunQuery. Comments in the table say what a function would lose.

// stanzaCase is a hand-written stanza and its counterpart.
type stanzaCase struct {
	name, kind string // see kindOfStanza
	ours       func() error
	theirs     func() // runs second, so WhatsApp may reject it
	allowed    []difference
}

// stanzaFixture is a linked account that administers a group with its friend, and has the friend's privacy token.
type stanzaFixture struct {
	*fixture
	ctx          context.Context
	s            *Session
	wa           *whatsmeow.Client
	id           string // of the group
	jid, pn, lid types.JID
	m            *fakeAccount
	token        []byte
}

func (fx *stanzaFixture) do(c account.Command) func() error {
	return func() error { return fx.s.Do(fx.ctx, c) }
}

func TestHandWrittenStanzasMatchWhatsmeows(t *testing.T) {
	t.Parallel()
	var tap stanzaTap
	fx := &stanzaFixture{ctx: t.Context(), m: newFakeAccount(t)}
	fx.fixture = newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: tap.add})
	fx.s = fx.pair(fx.m)
	fx.wa, fx.id = fx.s.client, fx.addOwnGroup()
	fx.jid, _ = types.ParseJID(fx.id)
	fx.pn, fx.lid = types.NewJID(friend, types.DefaultUserServer), types.NewJID(server.LIDOf(friend), types.HiddenUserServer)
	addPhone(t, fx.fixture, eva)
	addPhone(t, fx.fixture, leo)
	if _, err := fx.emu.SendMessage(friend, mine, "hola"); err != nil { // the friend now trusts the account
		t.Fatal(err)
	}
	for _, who := range fx.emu.Contacts(types.NewJID(mine, types.DefaultUserServer)) {
		if who.LID == fx.lid {
			fx.token = who.Token
		}
		token := wastore.PrivacyToken{User: who.LID, Token: who.Token, Timestamp: who.TokenAt}
		if err := fx.wa.Store.PrivacyTokens.PutPrivacyTokens(fx.ctx, token); err != nil {
			t.Fatal(err)
		}
	}
	for _, cases := range []func() []stanzaCase{
		fx.peopleCases, fx.groupSettingCases, fx.groupReadCases, fx.memberCases, fx.chatLimitCases, fx.accountCases,
	} {
		for _, c := range cases() {
			ours := tap.capture(fx.fixture, c.kind, func() {
				if err := c.ours(); err != nil {
					t.Fatalf("%s: %v", c.name, err)
				}
			})
			theirs := tap.capture(fx.fixture, c.kind, c.theirs)
			t.Run(c.name, func(t *testing.T) { compareStanzas(t, ours, theirs, c.allowed) })
		}
	}
}

func (fx *stanzaFixture) peopleCases() []stanzaCase {
	ctx, wa := fx.ctx, fx.wa
	fx.setProfile(friend, server.Profile{Picture: grayJPEG(fx.t, 200)})
	fx.must(fx.emu.ChangeProfile(friend, server.ProfileChange{Business: &server.BusinessProfile{Address: "Main Street 1"}}))
	hidden := types.NewJID(server.LIDOf(leo), types.HiddenUserServer)
	block := func(who types.JID, action events.BlocklistChangeAction) func() {
		return func() { _, _ = wa.UpdateBlocklist(ctx, who, action) }
	}
	picture := func(preview bool) func() {
		return func() {
			_, _ = wa.GetProfilePictureInfo(ctx, fx.pn, &whatsmeow.GetProfilePictureParams{Preview: preview})
		}
	}
	return []stanzaCase{
		// IsOnWhatsApp ignores an error inside the result, so a throttled lookup would report that nobody has an
		// account.
		{"look up a number", "usync get", fx.do(&account.CheckNumbers{Numbers: []string{eva}}),
			func() { _, _ = wa.IsOnWhatsApp(ctx, []string{"+" + eva}) },
			[]difference{{"Baileys sends the number without the legacy suffix, too.", []string{
				"+ iq/usync/list/user/contact: +" + eva, "- iq/usync/list/user/contact: +" + eva + "@c.us"}}}},
		// GetUserInfo drops the time of the text, and can't tell a hidden text from an empty one.
		{"read an about text", "usync get", fx.do(&account.ReadAbout{Of: friend}),
			func() { _, _ = wa.GetUserInfo(ctx, []types.JID{fx.pn}) },
			[]difference{
				{"A caller is waiting for the response, so the values are those of IsOnWhatsApp.", []string{
					"+ iq/usync context=interactive", "+ iq/usync mode=query", "- iq/usync context=background", "- iq/usync mode=full"}},
				{"Only the text is needed. Baileys' fetchStatus asks for nothing else either.", []string{
					"- iq/usync/query/business", "- iq/usync/query/business/verified_name", "- iq/usync/query/picture",
					"- iq/usync/query/devices", "- iq/usync/query/devices version=2", "- iq/usync/query/lid"}},
				{"Current apps write the text there. WhatsApp Web reads it with this protocol.", []string{"+ iq/usync/query/text_status"}},
			}},
		// GetBusinessProfile drops the description and the websites.
		{"read a business profile", "w:biz get", fx.do(&account.ReadBusinessProfile{Of: friend}),
			func() { _, _ = wa.GetBusinessProfile(ctx, fx.pn) }, nil},
		// GetProfilePictureInfo also sends a token for the account's own picture, and WhatsApp then doesn't respond.
		{"read a preview", "w:profile:picture get", fx.do(&account.ReadPicture{Of: friend}), picture(true), nil},
		{"read a picture", "w:profile:picture get", fx.do(&account.ReadPicture{Of: friend, Full: true}), picture(false), nil},
		{"block", "blocklist set", fx.do(&account.Block{Who: friend}), block(fx.pn, events.BlocklistChangeActionBlock), nil},
		{"block a hidden number", "blocklist set", fx.do(&account.Block{Who: hidden.String()}), block(hidden, events.BlocklistChangeActionBlock),
			[]difference{{"A block names the person by one identifier beside the LID, and this one stands for an unknown number.",
				[]string{"+ iq/item unknown_identifier=true"}}}},
		// GetBlocklist drops the phone numbers.
		{"read the blocklist", "blocklist get", fx.do(new(account.ListBlocked)), func() { _, _ = wa.GetBlocklist(ctx) }, nil},
		{"unblock", "blocklist set", fx.do(&account.Block{Who: friend, Unblock: true}), block(fx.pn, events.BlocklistChangeActionUnblock), nil},
	}
}

func (fx *stanzaFixture) groupSettingCases() []stanzaCase {
	ctx, wa := fx.ctx, fx.wa
	describe := func(name, text string, hasPrevious bool) stanzaCase {
		change := &account.ChangeGroup{ID: fx.id, GroupSettings: account.GroupSettings{Description: &text}}
		return stanzaCase{name, "w:g2 set", fx.do(change), func() {
			previous := wa.GenerateMessageID()
			if !hasPrevious {
				previous = ""
				fx.changeGroup(fx.id, server.GroupChange{Description: new("")}) // whatsmeow looks up the previous one
			}
			_ = wa.SetGroupTopic(ctx, fx.jid, previous, "", text)
		}, nil}
	}
	// For a first description, SetGroupTopic reads the group again, and drops the code and backoff if that query fails.
	return []stanzaCase{
		describe("add a description", "first", false),
		describe("replace the description", "second", true),
		describe("delete the description", "", true),
	}
}

func (fx *stanzaFixture) groupReadCases() []stanzaCase {
	ctx, wa, code, other := fx.ctx, fx.wa, fx.group(fx.id).Invite, fx.addOwnGroup()
	info := func() { _, _ = wa.GetGroupInfo(ctx, fx.jid) }
	return []stanzaCase{
		// Groups from all queries are read by one parser, which needs the node: whatsmeow exposes no parser for the batch query.
		{"read a group", "w:g2 get", func() error { _, err := fx.s.groups.ReadGroup(ctx, fx.id); return err }, info, nil},
		{"preview a link", "w:g2 get", func() error { _, err := fx.s.groups.PreviewGroup(ctx, code); return err },
			func() { _, _ = wa.GetGroupInfoFromLink(ctx, code) }, nil},
		// GetGroupRequestParticipants drops the phone numbers.
		{"list join requests", "w:g2 get", func() error { _, err := fx.s.groups.ListRequests(ctx, fx.id); return err },
			func() { _, _ = wa.GetGroupRequestParticipants(ctx, fx.jid) }, nil},
		{"list groups", "w:g2 get", func() error { _, err := fx.s.groups.List(ctx); return err },
			func() { _, _ = wa.GetJoinedGroups(ctx) },
			[]difference{{"WhatsApp truncates a large response with members, and whatsmeow then caches groups as empty.",
				[]string{"- iq/participating/participants"}}}},
		{"read several groups", "w:g2 get", func() error { _, err := fx.s.groups.Describe(ctx, []string{fx.id, other}); return err }, info,
			[]difference{{"whatsmeow has no batch query, and one query for each of hundreds of groups would hit WhatsApp's rate limit.", []string{
				"+ iq to=g.us", "- iq to=" + fx.id, "- iq/query request=interactive",
				"+ iq/query/group", "+ iq/query/group jid=" + fx.id, "+ iq/query/group", "+ iq/query/group jid=" + other}}}},
	}
}

func (fx *stanzaFixture) memberCases() []stanzaCase {
	ctx, wa, people := fx.ctx, fx.wa, []types.JID{fx.lid}
	key := difference{"With a key, a repeated request returns the same group. Baileys sends one.", []string{"+ iq/create key=MESSAGE_ID"}}
	create := func(name string, ours account.GroupSettings, theirs whatsmeow.ReqCreateGroup, allowed ...difference) stanzaCase {
		ours.Subject, theirs.Name, theirs.Participants = &name, name, people
		return stanzaCase{name, "w:g2 set", fx.do(&account.CreateGroup{Key: name, GroupSettings: ours, People: []string{friend}}),
			func() { _, _ = wa.CreateGroup(ctx, theirs) }, allowed}
	}
	restricted := whatsmeow.ReqCreateGroup{MemberAddMode: types.GroupMemberAddModeAdmin}
	restricted.IsAnnounce, restricted.IsLocked, restricted.IsJoinApprovalRequired = true, true, true
	restricted.IsEphemeral, restricted.DisappearingTimer = true, 86400
	cases := []stanzaCase{
		create("create a group", account.GroupSettings{}, whatsmeow.ReqCreateGroup{}, key),
		create("create with settings", account.GroupSettings{
			Description: new("rules"), Announce: new(true), Locked: new(true), JoinApproval: new(true), MembersAdd: new(false),
			Disappearing: new(86400),
		}, restricted, key, difference{"CreateGroup takes no description, and a second query could fail after the group exists.", []string{
			"+ iq/create/description", "+ iq/create/description id=MESSAGE_ID", "+ iq/create/description/body",
			"+ iq/create/description/body: rules"}}),
	}
	// Members are written and parsed by the code that creating a group needs anyway.
	for _, action := range []string{"promote", "demote", "remove", "add"} {
		cases = append(cases, stanzaCase{action + " a member", "w:g2 set",
			fx.do(&account.ChangeMembers{Key: action, ID: fx.id, Action: action, People: []string{friend}}),
			func() { _, _ = wa.UpdateGroupParticipants(ctx, fx.jid, people, whatsmeow.ParticipantChange(action)) }, nil})
	}
	for _, action := range []whatsmeow.ParticipantRequestChange{"approve", "reject"} {
		cases = append(cases, stanzaCase{string(action) + " a join request", "w:g2 set",
			fx.do(&account.DecideRequests{ID: fx.id, People: []string{friend}, Approve: action == "approve"}),
			func() { _, _ = wa.UpdateGroupRequestParticipants(ctx, fx.jid, people, action) }, nil})
	}
	code := fx.group(fx.addOwnGroup()).Invite
	return append(cases,
		// JoinGroupWithLink doesn't say whether the account has joined or waits for approval.
		stanzaCase{"join", "w:g2 set", fx.do(&account.JoinGroup{Code: code}), func() { _, _ = wa.JoinGroupWithLink(ctx, code) }, nil},
		// LeaveGroup ignores an error inside the result.
		stanzaCase{"leave", "w:g2 set", fx.do(&account.LeaveGroup{ID: fx.id}), func() { _ = wa.LeaveGroup(ctx, fx.jid) }, nil},
	)
}

// chatLimitCases compares with SendMexIQ, called with the IDs and variables of other clients, because whatsmeow has no public function
// for these queries.
func (fx *stanzaFixture) chatLimitCases() []stanzaCase {
	mex := func(id, variables string) func() {
		//lint:ignore SA1019 see above
		return func() { _, _ = fx.wa.DangerousInternals().SendMexIQ(fx.ctx, id, json.RawMessage(variables)) }
	}
	lock := func() error { _, err := chatlimit.QueryLock(fx.ctx, fx.s.conn.QueryMex); return err }
	quota := func() error { _, err := chatlimit.QueryQuota(fx.ctx, fx.s.conn.QueryMex); return err }
	fallback := func() error { fx.setFault(fault.Fault{Kind: fault.Retired, Tag: server.QueryQuota}); return quota() }
	return []stanzaCase{
		{"read the lock on new chats", "w:mex get", lock, mex("23983697327930364", `{}`), nil},
		{"read the quota as WhatsApp Web does", "w:mex get", quota,
			mex("27910975521856601", `{"input":{"type":"INDIVIDUAL_NEW_CHAT_THREAD"}}`), nil},
		{"read the quota as Baileys does", "w:mex get", fallback,
			mex("24503548349331633", `{"input":{"type":"INDIVIDUAL_NEW_CHAT_MSG"}}`), nil},
	}
}

func (fx *stanzaFixture) accountCases() []stanzaCase {
	ctx, wa := fx.ctx, fx.wa
	fx.rename(fx.s, "Tienda")
	apply := func(set account.Settings) func() error {
		return func() error {
			fx.m.mu.Lock()
			fx.m.settings = set
			fx.m.mu.Unlock()
			return fx.s.ReadSettings(ctx)
		}
	}
	show := func(state types.Presence) func() {
		return func() {
			_ = wa.SendPresence(ctx, state)
			// A presence has no response. Without a round trip, it could arrive during the next case and be captured there.
			_, err := fx.s.conn.Query(ctx, conn.IQ{Namespace: "w:p", Type: "get"})
			fx.must(err)
		}
	}
	subscribe := func() { _ = wa.SubscribePresence(ctx, fx.pn) }
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "md", Code: 500}) // the device stays linked for the second attempt
	return []stanzaCase{
		// SendPresence reads the account's name while another goroutine may write it.
		{"report a session when going online", "ib", apply(account.Settings{Online: true}), show(types.PresenceAvailable), nil},
		{"go online", "presence", apply(account.Settings{Online: true}), show(types.PresenceAvailable), nil},
		{"go offline", "presence", apply(account.Settings{}), show(types.PresenceUnavailable), nil},
		{"subscribe", "presence to", apply(account.Settings{Online: true, Watched: fx.pn.String()}), subscribe, nil},
		{"unsubscribe", "presence to", apply(account.Settings{Online: true}), subscribe,
			[]difference{{"whatsmeow can only subscribe. Ending a subscription needs no permission from the person.", []string{
				"+ presence type=unsubscribe", "- presence type=subscribe", "- presence/tctoken", "- presence/tctoken: " + fingerprint(fx.token)}}}},
		// Logout also closes the connection and deletes the device, which the session must do itself.
		{"unlink", "md set", func() error { _ = fx.s.operator.unlink(ctx); return nil }, func() { _ = wa.Logout(ctx) }, nil},
	}
}
