package session

import (
	"context"
	"encoding/json"
	"log/slog"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/session/internal/chatlimit"
)

// Only the emulator sees our hand-written stanzas in tests, while whatsmeow's are used against WhatsApp every day. So each of ours is
// compared with the stanza of whatsmeow's closest public function. A new hand-written stanza needs a row here.
//
// Changes are written by hand even where the stanzas are equal. whatsmeow's functions have no NoRetry option: they send a query again if
// the client has reconnected, so a change could be made twice, or be reported as not sent. Comments in the table say what else a function
// would lose.

// stanzaCase is a hand-written stanza and its counterpart.
type stanzaCase struct {
	name, kind string // see kindOfStanza
	ours       func() error
	theirs     func() // runs second, so WhatsApp may reject it
	allowed    []difference
}

// stanzaWorld is a linked account that administers a group with its friend, and has the friend's privacy token.
type stanzaWorld struct {
	*world
	ctx          context.Context
	s            *Session
	wa           *whatsmeow.Client
	id           string // of the group
	jid, pn, lid types.JID
	m            *memory
	token        []byte
}

func (w *stanzaWorld) do(c account.Command) func() error {
	return func() error { return w.s.Do(w.ctx, c) }
}

func TestHandWrittenStanzasMatchWhatsmeows(t *testing.T) {
	t.Parallel()
	var tap stanzaTap
	w := &stanzaWorld{ctx: t.Context(), m: newMemory(t)}
	w.world = newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: tap.add})
	w.s = w.pair(w.m)
	w.wa, w.id = w.s.client, w.mineAndFriend()
	w.jid, _ = types.ParseJID(w.id)
	w.pn, w.lid = types.NewJID(friend, types.DefaultUserServer), types.NewJID(server.LIDOf(friend), types.HiddenUserServer)
	addPhone(t, w.world, eva)
	addPhone(t, w.world, leo)
	if _, err := w.emu.SendMessage(friend, mine, "hola"); err != nil { // the friend now trusts the account
		t.Fatal(err)
	}
	for _, who := range w.emu.Acquaintances(types.NewJID(mine, types.DefaultUserServer)) {
		if who.LID == w.lid {
			w.token = who.Token
		}
		token := wastore.PrivacyToken{User: who.LID, Token: who.Token, Timestamp: who.TokenAt}
		if err := w.wa.Store.PrivacyTokens.PutPrivacyTokens(w.ctx, token); err != nil {
			t.Fatal(err)
		}
	}
	for _, cases := range []func() []stanzaCase{
		w.peopleCases, w.groupSettingCases, w.groupReadCases, w.memberCases, w.chatLimitCases, w.accountCases,
	} {
		for _, c := range cases() {
			ours := tap.capture(w.world, c.kind, func() {
				if err := c.ours(); err != nil {
					t.Fatalf("%s: %v", c.name, err)
				}
			})
			theirs := tap.capture(w.world, c.kind, c.theirs)
			t.Run(c.name, func(t *testing.T) { compareStanzas(t, ours, theirs, c.allowed) })
		}
	}
}

func (w *stanzaWorld) peopleCases() []stanzaCase {
	ctx, wa := w.ctx, w.wa
	w.show(friend, server.Profile{Picture: grey(w.t, 200)})
	hidden := types.NewJID(server.LIDOf(leo), types.HiddenUserServer)
	block := func(who types.JID, action events.BlocklistChangeAction) func() {
		return func() { _, _ = wa.UpdateBlocklist(ctx, who, action) }
	}
	picture := func(preview bool) func() {
		return func() {
			_, _ = wa.GetProfilePictureInfo(ctx, w.pn, &whatsmeow.GetProfilePictureParams{Preview: preview})
		}
	}
	return []stanzaCase{
		// IsOnWhatsApp ignores an error inside the result, so a throttled lookup would say that nobody has an account.
		{"look up a number", "usync get", w.do(&account.Check{Numbers: []string{eva}}),
			func() { _, _ = wa.IsOnWhatsApp(ctx, []string{"+" + eva}) },
			[]difference{{"Baileys sends the number without the legacy suffix, too.", []string{
				"+ iq/usync/list/user/contact: +" + eva, "- iq/usync/list/user/contact: +" + eva + "@c.us"}}}},
		// GetUserInfo drops the time of the text, and can't tell a hidden text from an empty one.
		{"read an about text", "usync get", w.do(&account.ReadAbout{Of: friend}),
			func() { _, _ = wa.GetUserInfo(ctx, []types.JID{w.pn}) },
			[]difference{
				{"A caller waits for the answer, so the values are those of IsOnWhatsApp.", []string{
					"+ iq/usync context=interactive", "+ iq/usync mode=query", "- iq/usync context=background", "- iq/usync mode=full"}},
				{"Only the text is needed. Baileys' fetchStatus asks for nothing else either.", []string{
					"- iq/usync/query/business", "- iq/usync/query/business/verified_name", "- iq/usync/query/picture",
					"- iq/usync/query/devices", "- iq/usync/query/devices version=2", "- iq/usync/query/lid"}},
			}},
		// GetProfilePictureInfo also sends a token for the account's own picture, which WhatsApp then doesn't answer.
		{"read a preview", "w:profile:picture get", w.do(&account.ReadPicture{Of: friend}), picture(true), nil},
		{"read a picture", "w:profile:picture get", w.do(&account.ReadPicture{Of: friend, Full: true}), picture(false), nil},
		{"block", "blocklist set", w.do(&account.Block{Who: friend}), block(w.pn, events.BlocklistChangeActionBlock), nil},
		{"block a hidden number", "blocklist set", w.do(&account.Block{Who: hidden.String()}), block(hidden, events.BlocklistChangeActionBlock),
			[]difference{{"A block names the person by one identifier beside the LID, and this one stands for an unknown number.",
				[]string{"+ iq/item unknown_identifier=true"}}}},
		// GetBlocklist drops the phone numbers.
		{"read the blocklist", "blocklist get", w.do(new(account.ListBlocked)), func() { _, _ = wa.GetBlocklist(ctx) }, nil},
		{"unblock", "blocklist set", w.do(&account.Block{Who: friend, End: true}), block(w.pn, events.BlocklistChangeActionUnblock), nil},
	}
}

func (w *stanzaWorld) groupSettingCases() []stanzaCase {
	ctx, wa := w.ctx, w.wa
	type settings = account.GroupSettings
	set := func(name string, to settings, theirs func() error) stanzaCase {
		return stanzaCase{name, "w:g2 set", w.do(&account.ChangeGroup{ID: w.id, GroupSettings: to}), func() { _ = theirs() }, nil}
	}
	describe := func(name, text string, hasPrevious bool) stanzaCase {
		return set(name, settings{Description: &text}, func() error {
			if hasPrevious {
				return wa.SetGroupTopic(ctx, w.jid, wa.GenerateMessageID(), "", text)
			}
			w.change(w.id, server.GroupChange{Description: new("")}) // whatsmeow looks up the previous one
			return wa.SetGroupTopic(ctx, w.jid, "", "", text)
		})
	}
	file := fileOf("image", picture(w.t))
	square, err := w.s.media.GroupPicture(ctx, file)
	if err != nil {
		w.t.Fatal(err)
	}
	cases := []stanzaCase{
		set("set the subject", settings{Subject: new("Team")}, func() error { return wa.SetGroupName(ctx, w.jid, "Team") }),
		describe("add a description", "first", false),
		describe("replace the description", "second", true),
		describe("delete the description", "", true),
		{"set the picture", "w:profile:picture set", w.do(&account.SetPicture{ID: w.id, File: file}),
			func() { _, _ = wa.SetGroupPhoto(ctx, w.jid, square) }, nil},
		{"remove the picture", "w:profile:picture set", w.do(&account.SetPicture{ID: w.id}),
			func() { _, _ = wa.SetGroupPhoto(ctx, w.jid, nil) }, nil},
	}
	for _, on := range []bool{true, false} {
		state, mode, seconds := "off", types.GroupMemberAddModeAdmin, 0
		if on {
			state, mode, seconds = "on", types.GroupMemberAddModeAllMember, 86400
		}
		cases = append(cases,
			set("announce "+state, settings{Announce: &on}, func() error { return wa.SetGroupAnnounce(ctx, w.jid, on) }),
			set("locked "+state, settings{Locked: &on}, func() error { return wa.SetGroupLocked(ctx, w.jid, on) }),
			set("approval "+state, settings{JoinApproval: &on}, func() error { return wa.SetGroupJoinApprovalMode(ctx, w.jid, on) }),
			set("members add "+state, settings{MembersAdd: &on}, func() error { return wa.SetGroupMemberAddMode(ctx, w.jid, mode) }),
			set("timer "+state, settings{Disappearing: &seconds}, func() error {
				return wa.SetDisappearingTimer(ctx, w.jid, time.Duration(seconds)*time.Second, time.Time{})
			}))
	}
	return cases
}

func (w *stanzaWorld) groupReadCases() []stanzaCase {
	ctx, wa, code, other := w.ctx, w.wa, w.group(w.id).Invite, w.mineAndFriend()
	info := func() { _, _ = wa.GetGroupInfo(ctx, w.jid) }
	return []stanzaCase{
		// Groups from all queries are read by one parser, which needs the node: whatsmeow exposes no parser for the batch query.
		{"read a group", "w:g2 get", func() error { _, err := w.s.groups.ReadGroup(ctx, w.id); return err }, info, nil},
		{"preview a link", "w:g2 get", func() error { _, err := w.s.groups.PreviewGroup(ctx, code); return err },
			func() { _, _ = wa.GetGroupInfoFromLink(ctx, code) }, nil},
		// GetGroupRequestParticipants drops the phone numbers.
		{"list join requests", "w:g2 get", func() error { _, err := w.s.groups.ListRequests(ctx, w.id); return err },
			func() { _, _ = wa.GetGroupRequestParticipants(ctx, w.jid) }, nil},
		{"list groups", "w:g2 get", func() error { _, err := w.s.groups.List(ctx); return err },
			func() { _, _ = wa.GetJoinedGroups(ctx) },
			[]difference{{"WhatsApp truncates a large answer with members, and whatsmeow then caches groups as empty.",
				[]string{"- iq/participating/participants"}}}},
		{"read several groups", "w:g2 get", func() error { _, err := w.s.groups.Describe(ctx, []string{w.id, other}); return err }, info,
			[]difference{{"whatsmeow has no batch query, and one query for each of hundreds of groups would hit WhatsApp's rate limit.", []string{
				"+ iq to=g.us", "- iq to=" + w.id, "- iq/query request=interactive",
				"+ iq/query/group", "+ iq/query/group jid=" + w.id, "+ iq/query/group", "+ iq/query/group jid=" + other}}}},
	}
}

func (w *stanzaWorld) memberCases() []stanzaCase {
	ctx, wa, people := w.ctx, w.wa, []types.JID{w.lid}
	key := difference{"With a key, a repeated request returns the same group. Baileys sends one.", []string{"+ iq/create key=MESSAGE_ID"}}
	create := func(name string, ours account.GroupSettings, theirs whatsmeow.ReqCreateGroup, allowed ...difference) stanzaCase {
		ours.Subject, theirs.Name, theirs.Participants = &name, name, people
		return stanzaCase{name, "w:g2 set", w.do(&account.CreateGroup{Key: name, GroupSettings: ours, People: []string{friend}}),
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
	for _, action := range []string{"promote", "demote", "remove", "add"} {
		cases = append(cases, stanzaCase{action + " a member", "w:g2 set",
			w.do(&account.ChangeMembers{Key: action, ID: w.id, Action: action, People: []string{friend}}),
			func() { _, _ = wa.UpdateGroupParticipants(ctx, w.jid, people, whatsmeow.ParticipantChange(action)) }, nil})
	}
	for _, action := range []whatsmeow.ParticipantRequestChange{"approve", "reject"} {
		cases = append(cases, stanzaCase{string(action) + " a join request", "w:g2 set",
			w.do(&account.DecideRequests{ID: w.id, People: []string{friend}, Approve: action == "approve"}),
			func() { _, _ = wa.UpdateGroupRequestParticipants(ctx, w.jid, people, action) }, nil})
	}
	code := w.group(w.mineAndFriend()).Invite
	return append(cases,
		stanzaCase{"renew the link", "w:g2 set", w.do(&account.RenewLink{ID: w.id}),
			func() { _, _ = wa.GetGroupInviteLink(ctx, w.jid, true) }, nil},
		// JoinGroupWithLink doesn't say whether the account has joined or waits for approval.
		stanzaCase{"join", "w:g2 set", w.do(&account.JoinGroup{Code: code}), func() { _, _ = wa.JoinGroupWithLink(ctx, code) }, nil},
		// LeaveGroup ignores an error inside the result.
		stanzaCase{"leave", "w:g2 set", w.do(&account.LeaveGroup{ID: w.id}), func() { _ = wa.LeaveGroup(ctx, w.jid) }, nil},
	)
}

// chatLimitCases compares with SendMexIQ, called with the IDs and variables of other clients, because whatsmeow has no public function
// for these queries.
func (w *stanzaWorld) chatLimitCases() []stanzaCase {
	mex := func(id, variables string) func() {
		//lint:ignore SA1019 see above
		return func() { _, _ = w.wa.DangerousInternals().SendMexIQ(w.ctx, id, json.RawMessage(variables)) }
	}
	lock := func() error { _, err := chatlimit.QueryLock(w.ctx, w.s.conn.QueryMex); return err }
	quota := func() error { _, err := chatlimit.QueryQuota(w.ctx, w.s.conn.QueryMex); return err }
	fallback := func() error { w.fault(fault.Fault{Kind: fault.Retired, Tag: server.QueryQuota}); return quota() }
	return []stanzaCase{
		{"read the lock on new chats", "w:mex get", lock, mex("23983697327930364", `{}`), nil},
		{"read the quota as WhatsApp Web does", "w:mex get", quota,
			mex("27910975521856601", `{"input":{"type":"INDIVIDUAL_NEW_CHAT_THREAD"}}`), nil},
		{"read the quota as Baileys does", "w:mex get", fallback,
			mex("24503548349331633", `{"input":{"type":"INDIVIDUAL_NEW_CHAT_MSG"}}`), nil},
	}
}

func (w *stanzaWorld) accountCases() []stanzaCase {
	ctx, wa := w.ctx, w.wa
	w.rename(w.s, "Tienda")
	apply := func(set account.Settings) func() error {
		return func() error {
			w.m.mu.Lock()
			w.m.set = set
			w.m.mu.Unlock()
			return w.s.ReadSettings(ctx)
		}
	}
	show := func(state types.Presence) func() { return func() { _ = wa.SendPresence(ctx, state) } }
	subscribe := func() { _ = wa.SubscribePresence(ctx, w.pn) }
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "md", Code: 500}) // the device stays linked for the second attempt
	return []stanzaCase{
		// SendPresence reads the account's name while another goroutine may write it.
		{"report a session when going online", "ib", apply(account.Settings{Online: true}), show(types.PresenceAvailable), nil},
		{"go online", "presence", apply(account.Settings{Online: true}), show(types.PresenceAvailable), nil},
		{"go offline", "presence", apply(account.Settings{}), show(types.PresenceUnavailable), nil},
		{"subscribe", "presence to", apply(account.Settings{Online: true, Watched: w.pn.String()}), subscribe, nil},
		{"unsubscribe", "presence to", apply(account.Settings{Online: true}), subscribe,
			[]difference{{"whatsmeow can only subscribe. Ending a subscription needs no permission from the person.", []string{
				"+ presence type=unsubscribe", "- presence type=subscribe", "- presence/tctoken", "- presence/tctoken: " + fingerprint(w.token)}}}},
		// Logout also closes the connection and deletes the device, which the session must do itself.
		{"unlink", "md set", func() error { _ = w.s.operator.unlink(ctx); return nil }, func() { _ = wa.Logout(ctx) }, nil},
	}
}
