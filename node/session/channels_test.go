package session

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

const unknownChannel = "120363100000099999@newsletter"

// addChannel creates a channel on a phone.
func (fx *fixture) addChannel(in server.NewChannel) server.ChannelInfo {
	fx.t.Helper()
	in.Name = "News"
	info, err := fx.emu.AddChannel(in)
	fx.must(err)
	return info
}

// publish makes a channel's owner post on the phone, and returns the post's server ID.
func (fx *fixture) publish(channel string, p server.NewPost) int {
	fx.t.Helper()
	post, err := fx.emu.PostToChannel(channel, p)
	fx.must(err)
	return post.ServerID
}

// postsOf returns a channel's posts as the emulator has them.
func (fx *fixture) postsOf(channel string) []server.ChannelPost {
	fx.t.Helper()
	info, err := fx.emu.Channel(channel)
	fx.must(err)
	return info.Posts
}

// channelsOf returns the channels that the account follows or runs.
func (fx *fixture) channelsOf(s *Session) []account.Channel {
	fx.t.Helper()
	var list account.ListChannels
	fx.must(s.Do(fx.t.Context(), &list))
	return list.Channels
}

// restartOn hands the account over to a new session.
func (fx *fixture) restartOn(s *Session, acct fullStore) *Session {
	fx.t.Helper()
	awaitFetches(fx.t, s)
	stopNow(fx.t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	return s
}

// resultLosingAccount is a store whose owner dies before it can store the result of a request.
type resultLosingAccount struct{ *fakeAccount }

func (resultLosingAccount) PutResult(context.Context, string, string) error {
	return account.ErrStoreUnavailable
}

func TestChannelsCanBeFoundAndFollowed(t *testing.T) {
	t.Parallel()
	for _, partial := range []bool{false, true} {
		t.Run(fmt.Sprint("responses with errors: ", partial), func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			s, ctx := fx.pair(newFakeAccount(t)), t.Context()
			news := fx.addChannel(server.NewChannel{Owner: friend, Description: "Daily", Reactions: "basic", Partial: partial})

			found := account.ReadChannel{InviteCode: news.Invite}
			fx.must(s.Do(ctx, &found))
			if c := found.Channel; c.ID != news.ID || c.Name != "News" || c.Description != "Daily" || c.Role != "" || c.Reactions != "basic" {
				t.Errorf("by invite: got %+v", c)
			}
			for range 2 {
				fx.must(s.Do(ctx, &account.FollowChannel{ID: news.ID, Follow: true}))
			}
			if list := fx.channelsOf(s); len(list) != 1 || list[0].Role != account.ChannelFollower || list[0].Followers != 1 {
				t.Errorf("after following: got %+v", list)
			}
			for range 2 {
				fx.must(s.Do(ctx, &account.FollowChannel{ID: news.ID}))
			}
			read := account.ReadChannel{ID: news.ID}
			fx.must(s.Do(ctx, &read))
			if list := fx.channelsOf(s); len(list) != 0 || read.Channel.Role != account.ChannelGuest {
				t.Errorf("after unfollowing: got %+v and the role %q", list, read.Channel.Role)
			}
		})
	}
}

func TestChannelCommandsReportWhyTheyFail(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s, ctx := fx.pair(newFakeAccount(t)), t.Context()
	own, followed := fx.addChannel(server.NewChannel{Owner: mine}), fx.addChannel(server.NewChannel{Owner: friend, Followers: []string{mine}})
	for _, tt := range []struct {
		command account.Command
		want    error
	}{
		{&account.ReadChannel{ID: unknownChannel}, account.ErrChannelUnknown},
		{&account.ReadChannel{InviteCode: "0029VaUnknown"}, account.ErrChannelUnknown},
		{&account.FollowChannel{ID: unknownChannel, Follow: true}, account.ErrChannelUnknown},
		{&account.ListPosts{ID: unknownChannel, Limit: 1}, account.ErrChannelUnknown},
		{&account.SendMessage{Message: textTo(unknownChannel, "hi")}, account.ErrChannelUnknown},
		{&account.SendMessage{Message: textTo(followed.ID, "hi")}, account.ErrNotChannelAdmin},
		{&account.ReadChannel{ID: "1@g.us"}, account.ErrInvalidRecipient},
		{&account.SendMessage{Message: textTo("news@newsletter", "hi")}, account.ErrInvalidRecipient},
	} {
		if err := s.Do(ctx, tt.command); !errors.Is(err, tt.want) {
			t.Errorf("%+v: got %v, want %v", tt.command, err, tt.want)
		}
	}
	wantRejection := func(command account.Command, code int) {
		t.Helper()
		err := s.Do(ctx, command)
		if rejection, ok := errors.AsType[*account.RejectedError](err); !ok || rejection.Code != code {
			t.Errorf("%+v: got %v, want a rejection with %d", command, err, code)
		}
	}
	wantRejection(&account.FollowChannel{ID: own.ID}, 405)
	fx.setFault(fault.Fault{Kind: fault.Retired, Tag: server.QueryChannel})
	wantRejection(&account.ReadChannel{ID: own.ID}, 400)
	fx.mustSend(s, "posting needs no GraphQL", account.Message{To: own.ID, Text: "hi"})
}

func TestRetryFindsTheChannelThatWasCreated(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.restartOn(fx.pair(acct), resultLosingAccount{acct})
	namesake := fx.addChannel(server.NewChannel{Owner: mine})
	create := func(key string, hash byte) (account.CreateChannel, error) {
		c := account.CreateChannel{Name: "News", Description: "Daily", Key: key, BodyHash: [32]byte{hash}}
		err := s.Do(t.Context(), &c)
		return c, err
	}
	if _, err := create("a", 1); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Fatalf("got %v, want an unknown outcome", err)
	}
	s = fx.restartOn(s, acct)
	for range 2 { // the first retry searches the list, and the second has a stored result
		c, err := create("a", 1)
		if err != nil || !c.Replayed || c.Channel.ID == namesake.ID || c.Channel.Description != "Daily" || c.Channel.Role != "owner" {
			t.Fatalf("got %+v, %v; want the channel of the first attempt", c, err)
		}
	}
	if _, err := create("a", 2); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("another body: got %v", err)
	}
	if n := len(fx.channelsOf(s)); n != 2 {
		t.Errorf("got %d channels, want 2", n)
	}

	// The retry of an attempt that created nothing must not take a namesake.
	fx.setFault(fault.Fault{Kind: fault.Retired, Tag: server.QueryCreateChannel})
	if _, err := create("b", 1); !errors.As(err, new(*account.RejectedError)) {
		t.Fatalf("got %v, want a rejection", err)
	}
	fx.emu.ClearFaults()
	if c, err := create("b", 1); err != nil || c.Replayed || len(fx.channelsOf(s)) != 3 {
		t.Errorf("got %+v, %v; want a third channel", c, err)
	}
}

func TestPostsAreListedNewestFirstWithoutDeletedOnes(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	news := fx.addChannel(server.NewChannel{Owner: friend})
	var want []int
	for i := range 250 {
		if id := fx.publish(news.ID, server.NewPost{Text: "post"}); i%50 == 0 {
			fx.publish(news.ID, server.NewPost{Replaces: id})
		} else {
			want = append(want, id)
		}
	}
	slices.Reverse(want)
	for limit, wantPages := range map[int]int{49: 5, 120: 3, 500: 1} {
		var got []int
		pages := 0
		for list := (account.ListPosts{ID: news.ID, Limit: limit}); pages == 0 || list.Next != 0; list.Before, pages = list.Next, pages+1 {
			fx.must(s.Do(t.Context(), &list))
			for _, raw := range list.Posts {
				var p struct {
					ServerID int `json:"server_id"`
				}
				fx.must(json.Unmarshal(raw, &p))
				got = append(got, p.ServerID)
			}
		}
		if !slices.Equal(got, want) || pages != wantPages {
			t.Errorf("limit %d: got %v in %d pages, want %v in %d", limit, got, pages, want, wantPages)
		}
	}
}

func TestIncomingPostsAreAnnouncedButNotStored(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	fx.pair(acct)
	news, before := fx.addChannel(server.NewChannel{Owner: friend, Followers: []string{mine}}), acct.eventCount()
	id := fx.publish(news.ID, server.NewPost{Text: "first"})
	fx.publish(news.ID, server.NewPost{Text: "second", Replaces: id})
	fx.publish(news.ID, server.NewPost{Replaces: id})
	fx.publish(news.ID, server.NewPost{Text: "look", Image: grayPNG(t)})
	last := fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "done"})

	acct.mu.Lock()
	defer acct.mu.Unlock()
	var got []string
	for _, e := range acct.log[before:] {
		if !bytes.Contains(e.Payload, []byte(news.ID)) {
			continue
		}
		var p struct {
			Type, Text, Caption string
			Edited              bool
			ServerID            int    `json:"server_id"`
			FileURL             string `json:"file_url"`
		}
		fx.must(json.Unmarshal(e.Payload, &p))
		hasFile := strings.HasPrefix(p.FileURL, "https://mmg.whatsapp.net/v/")
		got = append(got, fmt.Sprintf("%s %d %d %s %s %t %t", e.Name, e.Sequence, p.ServerID-id, p.Type, p.Text+p.Caption, p.Edited, hasFile))
	}
	want := []string{
		"channel.message 0 0 text first false false", "channel.message 0 0 text second true false", "channel.message 0 1 image look false true",
	}
	if stored := slices.Collect(maps.Keys(acct.incoming)); !slices.Equal(got, want) || !slices.Equal(stored, []string{last}) {
		t.Errorf("got the events %q and stored %q, want %q and only %s", got, stored, want, last)
	}
}

func TestTextsAndFilesArePostedUnencrypted(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.pairForPreviews(acct)
	news, before, picture := fx.addChannel(server.NewChannel{Owner: friend, Admins: []string{mine}}), acct.eventCount(), grayPNG(t)
	document := bytes.Repeat([]byte("report "), 100)
	for i, m := range []account.Message{
		{Text: "plain"},
		{Text: "see https://example.com", LinkPreview: &account.LinkPreview{Title: "Example", Image: fileOf("image", pngOfSize(t, 1200, 600))}},
		{Text: "a picture", File: fileOf("image", picture)},
		{Text: "a document", File: fileOf("document", document)},
	} {
		m.To = news.ID
		sent, err := fx.trySend(s, m.Text, m)
		fx.must(err)
		again, err := fx.trySend(s, m.Text, m)
		if err != nil || !again.Replayed || again.ServerID != sent.ServerID || again.MessageID != sent.MessageID ||
			!again.Timestamp.Equal(sent.Timestamp) {
			t.Errorf("retry: got %+v, %v; want a replay of %+v", again, err, sent)
		}
		posts := fx.postsOf(news.ID)
		if p := posts[len(posts)-1]; len(posts) != i+1 || p.Text != m.Text || p.ServerID != sent.ServerID || p.ID != sent.MessageID ||
			(p.File != "") != (m.File != nil) {
			t.Fatalf("sent %+v, and the channel has %+v", sent, posts)
		}
	}
	file, err := fx.emu.Media.Open(fx.postsOf(news.ID)[3].File)
	fx.must(err)
	defer file.Close()
	if got, err := io.ReadAll(file); err != nil || !bytes.Equal(got, document) {
		t.Errorf("the media host has %q, %v", got, err)
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if i := slices.IndexFunc(acct.log[before:], func(e account.Event) bool { return e.Name == account.EventSent }); i >= 0 {
		t.Errorf("a post caused %s", acct.log[before+i].Payload)
	}
}

// The emulator posts a repeated ID twice, so only the search among the latest posts prevents a duplicate.
func TestUnacknowledgedPostIsNotRepeated(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.pair(acct)
	news := fx.addChannel(server.NewChannel{Owner: mine})
	m, done := textTo(news.ID, "once"), make(chan error, 1)
	awaitFetches(t, s)
	fx.setFault(fault.Fault{Kind: fault.LoseAck, Count: 1})
	go func() {
		_, err := s.Send(t.Context(), m)
		done <- err
	}()
	fx.eventually("the post", func() bool { return fx.countEvents(referee.KindLostAck) == 1 })
	fx.dropSockets()
	if err := <-done; !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Fatalf("got %v, want an unknown outcome", err)
	}
	fx.waitState(s, account.Ready)
	s = fx.restartOn(s, acct)
	for range 150 { // more than a page
		fx.publish(news.ID, server.NewPost{Text: "later"})
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "newsletter", Code: 500, Count: 1})
	if _, err := s.Send(t.Context(), m); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("without the latest posts: got %v, want an unknown outcome", err)
	}
	sent, err := s.Send(t.Context(), m)
	if posts := fx.postsOf(news.ID); err != nil || !sent.Replayed || sent.ServerID != posts[0].ServerID || len(posts) != 151 {
		t.Errorf("got %+v, %v and %d posts; want a replay of the first of 151", sent, err, len(posts))
	}
}

func TestRejectedPostIsSentByItsRetry(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	news := fx.addChannel(server.NewChannel{Owner: mine})
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 429, Count: 1})
	if _, err := s.Send(t.Context(), textTo(news.ID, "hi")); !errors.As(err, new(*account.RejectedError)) {
		t.Fatalf("got %v, want a rejection", err)
	}
	if sent, err := s.Send(t.Context(), textTo(news.ID, "hi")); err != nil || sent.Replayed || len(fx.postsOf(news.ID)) != 1 {
		t.Errorf("got %+v, %v; want one new post", sent, err)
	}
}

func TestPostsKeepTheAccountsPace(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.pair(acct)
	news := fx.addChannel(server.NewChannel{Owner: mine})
	acct.setPace(account.MaxSendPace)
	fx.mustSend(s, "first", account.Message{To: news.ID, Text: "one"})
	for _, to := range []string{news.ID, friend} {
		if _, err := s.Send(t.Context(), textTo(to, "two")); !errors.As(err, new(*account.PacedError)) {
			t.Errorf("to %s: got %v, want a PacedError", to, err)
		}
	}
	fx.mustSend(s, "first", account.Message{To: news.ID, Text: "one"}) // a retry doesn't wait
}

func TestChannelsRejectWhatTheyCannotShow(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	news := fx.addChannel(server.NewChannel{Owner: mine})
	for want, m := range map[string]account.Message{
		"poll": {Poll: &account.Poll{}}, "location": {Location: &account.Location{}}, "contact": {Contacts: []account.Card{{}}},
		"album": {Album: []account.AlbumItem{{}}}, "forwarding": {Forward: &account.Forward{}},
		"video_note": {File: &account.File{Type: "video_note"}}, "view_once": {File: &account.File{ViewOnce: true}},
		"earlier message": {File: &account.File{Of: &account.Reference{}}}, "upload": {File: &account.File{MediaID: "1"}},
		"reply_to": {ReplyTo: &account.Reference{}}, "mentions": {Mentions: []string{friend}}, "typing_ms": {Typing: time.Second},
		"expires_in_seconds": {Expires: new(24 * time.Hour)}, "editing": {Change: &account.Change{Kind: account.Edit}},
		"choices":       {Annotations: account.Annotations{Choices: &account.Choices{}}},
		"callback_data": {Annotations: account.Annotations{CallbackData: "a"}},
		"server_id":     {Change: &account.Change{Emoji: "👍", Of: account.Reference{ID: "3EB0AB"}}},
		"one emoji":     {Change: &account.Change{Emoji: "ok", Of: account.Reference{ID: "100"}}},
	} {
		m.To, m.Text = news.ID, "hi"
		if _, err := fx.trySend(s, want, m); !errors.Is(err, account.ErrInvalidMessage) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error about %s", err, want)
		}
	}
	if posts := fx.postsOf(news.ID); len(posts) != 0 {
		t.Errorf("posted %+v", posts)
	}
}

func TestReactionsToPosts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	news := fx.addChannel(server.NewChannel{Owner: friend, Followers: []string{mine}, Reactions: "basic"})
	deleted, post := fx.publish(news.ID, server.NewPost{Text: "a"}), fx.publish(news.ID, server.NewPost{Text: "b"})
	fx.publish(news.ID, server.NewPost{Replaces: deleted})
	for _, tt := range []struct {
		key, emoji string
		post       int
		want       error
		shown      string
	}{
		{"a", "👍", post, nil, "map[👍:1]"},
		{"b", "\u2764", post, nil, "map[❤️:1]"}, // without its variation selector
		{"a", "👍", post, nil, "map[❤️:1]"},      // a replay doesn't undo a later reaction
		{"c", "🥐", post, account.ErrReactionNotAllowed, "map[❤️:1]"},
		{"d", "👍", deleted, account.ErrPostUnknown, "map[❤️:1]"},
		{"e", "👍", post + 1, account.ErrPostUnknown, "map[❤️:1]"},
		{"f", "", post, nil, "map[]"},
	} {
		change := account.Change{Emoji: tt.emoji, Of: account.Reference{ID: strconv.Itoa(tt.post)}}
		_, err := fx.trySend(s, tt.key, account.Message{To: news.ID, Change: &change})
		if shown := fmt.Sprint(fx.postsOf(news.ID)[1].Reactions); !errors.Is(err, tt.want) || shown != tt.shown {
			t.Errorf("%+v: got %v and the reactions %s", tt, err, shown)
		}
	}
}

func TestDeletedChannelIsNotListed(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	active := fx.addChannel(server.NewChannel{Owner: friend, Followers: []string{mine}})
	fx.addChannel(server.NewChannel{Owner: friend, Followers: []string{mine}, Deleted: true})

	if got := fx.channelsOf(s); len(got) != 1 || got[0].ID != active.ID {
		t.Errorf("got %+v, want only the active channel", got)
	}
}
