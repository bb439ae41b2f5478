package payload

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// describeEvent describes a message as it comes from whatsmeow.
func describeEvent(e *events.Message) (event string, p Message) {
	p = NewMessage(&e.Info, testPeople, false)
	return p.DescribeClassified(ClassifyEvent(e.UnwrapRaw()), nil), p
}

func fromAna(m *waE2E.Message) *events.Message {
	return &events.Message{Info: *from("520@lid", "520@lid"), RawMessage: m}
}

func TestEveryFieldOfAMessageIsClassified(t *testing.T) {
	fields := (&waE2E.Message{}).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		k, ok := kinds[field.Name()]
		if !ok {
			t.Logf("warning: whatsmeow has a new field %s, which arrives as unknown until kinds has a row for it", field.Name())
			continue
		}
		m := &waE2E.Message{}
		m.ProtoReflect().Set(field, m.ProtoReflect().NewField(field))
		var c Content
		if c.read(m, testPeople); c.Type != k.typ || (k.typ != "") != (k.role >= shown) {
			t.Errorf("%s has the type %q, and its row is %+v", field.Name(), c.Type, k)
		}
	}
	for name := range kinds {
		if fields.ByName(name) == nil {
			t.Errorf("whatsmeow no longer has the field %s: remove its row from kinds", name)
		}
	}
}

// TestEventsOfMessages reads testdata/messages.txt. Each block has a name, a message, and either "none" or the event with those fields
// of its content that aren't empty.
func TestEventsOfMessages(t *testing.T) {
	text, err := os.ReadFile("testdata/messages.txt")
	if err != nil {
		t.Fatal(err)
	}
	for block := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		lines := strings.Split(block, "\n")
		m := &waE2E.Message{}
		if err := protojson.Unmarshal([]byte(lines[1]), m); err != nil {
			t.Fatalf("%s: %v", lines[0], err)
		}
		wantEvent, want, _ := strings.Cut(strings.TrimPrefix(lines[2], "none"), " ")
		event, p := describeEvent(fromAna(m))
		if event != wantEvent {
			t.Errorf("%s: the event is %q, want %q", lines[0], event, wantEvent)
		}
		if event == "" || wantEvent == "" {
			continue
		}
		var fields map[string]any
		if err := json.Unmarshal(p.JSON(), &fields); err != nil {
			t.Fatal(err)
		}
		for _, shared := range strings.Fields("id chat from account_phone phone lid name timestamp") {
			delete(fields, shared)
		}
		dropEmpty(fields)
		checkJSON(t, lines[0], encode(fields), strings.ReplaceAll(want, `"URL"`, `"/messages/ID1/media?sender=52%40s.whatsapp.net"`))
		if (p.Media != nil) != (p.File() != nil) || !proto.Equal(FileOf(m), p.File()) {
			t.Errorf("%s: the event has the file %v, the stored message %v", lines[0], p.File(), FileOf(m))
		}
	}
}

// dropEmpty removes the empty fields from decoded JSON, and reports whether the value itself is empty.
func dropEmpty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			if dropEmpty(field) {
				delete(v, name)
			}
		}
		return false
	case []any:
		for _, item := range v {
			dropEmpty(item)
		}
		return len(v) == 0
	}
	return slices.Contains([]any{nil, "", false, 0.0}, value)
}

func TestTypesNewerThanTheBuildAreUnknown(t *testing.T) {
	newer := func(m *waE2E.Message) *waE2E.Message {
		m.ProtoReflect().SetUnknown(protowire.AppendString(protowire.AppendTag(nil, 9999, protowire.BytesType), "new"))
		return m
	}
	flag := &waE2E.Message{}
	flag.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 9999, protowire.VarintType), 1))
	withKey := func(retries int) *events.Message {
		m := newer(&waE2E.Message{SenderKeyDistributionMessage: &waE2E.SenderKeyDistributionMessage{}})
		return &events.Message{Info: *from("520@lid", "5@g.us"), RawMessage: m, RetryCount: retries}
	}
	wrapped := &waE2E.Message{SpoilerMessage: &waE2E.FutureProofMessage{Message: newer(&waE2E.Message{})}}
	peer := fromAna(newer(&waE2E.Message{}))
	peer.Info.Category = "peer"
	for name, c := range map[string]struct {
		e    *events.Message
		want string
	}{
		"alone":                      {fromAna(newer(&waE2E.Message{MessageContextInfo: &waE2E.MessageContextInfo{}})), TypeUnknown},
		"in a wrapper":               {fromAna(wrapped), TypeUnknown},
		"beside a known type":        {fromAna(newer(&waE2E.Message{ImageMessage: &waE2E.ImageMessage{}})), "image"},
		"beside a hidden type":       {fromAna(newer(&waE2E.Message{PinInChatMessage: &waE2E.PinInChatMessage{}})), ""},
		"a number":                   {fromAna(flag), ""},
		"in a group's key part":      {withKey(0), ""},
		"in a group's retry":         {withKey(1), TypeUnknown},
		"between an account's peers": {peer, ""},
	} {
		if event, p := describeEvent(c.e); p.Type != c.want || (event == "") != (c.want == "") {
			t.Errorf("%s: event %q with the type %q, want the type %q", name, event, p.Type, c.want)
		}
	}
}

func TestNestingIsBounded(t *testing.T) {
	nest := func(around func(*waE2E.Message) *waE2E.Message) Message {
		m := &waE2E.Message{Conversation: new("core")}
		for range 1000 {
			m = around(m)
		}
		_, p := describeEvent(fromAna(m))
		return p
	}
	p := nest(func(m *waE2E.Message) *waE2E.Message {
		return &waE2E.Message{SpoilerMessage: &waE2E.FutureProofMessage{Message: m}}
	})
	if p.Type != TypeUnknown || p.Text != nil {
		t.Errorf("wrappers: %s", p.JSON())
	}
	p = nest(func(m *waE2E.Message) *waE2E.Message {
		return &waE2E.Message{CommentMessage: &waE2E.CommentMessage{Message: m}}
	})
	if p.Type != "comment" || p.Text != nil {
		t.Errorf("comments: %s", p.JSON())
	}
	p = nest(func(m *waE2E.Message) *waE2E.Message {
		return &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
			Text: new("reply"), ContextInfo: &waE2E.ContextInfo{StanzaID: new("Q"), QuotedMessage: m},
		}}
	})
	if p.ReplyTo == nil || *p.ReplyTo.Text != "reply" {
		t.Errorf("quotations: %s", p.JSON())
	}
}

func TestVotesAreNamedOnlyIfEveryOptionIsKnown(t *testing.T) {
	const a = "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb"
	const b = "3e23e8160039594a33894f6564e1b1348bbd7a0088d42c4acb73eeaed59c009d"
	p := Message{Votes: []string{b, a}}
	if p.NameVotes([]string{"a", "c"}); p.Options != nil {
		t.Errorf("with an unknown option: %q", p.Options)
	}
	if p.NameVotes([]string{"a", "b", "c"}); !slices.Equal(p.Options, []string{"b", "a"}) {
		t.Errorf("with all options: %q", p.Options)
	}
}
