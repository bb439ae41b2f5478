package sendrules

// Kinds lists all kinds.
var Kinds = []*Kind{PrivateMessage, GroupMessage, Deletion, OptOutReply, ChannelPost, Status, GroupAdd, GroupChange, Signal}

var (
	notAudited  = Exemption{[]Rule{Audit}, "The audit log records administration, and not conversations."}
	notAnAnswer = Exemption{[]Rule{BotPause}, "It doesn't answer a chat."}
	notAMessage = Exemption{[]Rule{Pace, Storage, Metrics}, "No message is sent."}
)

// messageRoutes send a message to a person or a group. POST /outbox applies the storage limit when it accepts an item, and the other rules
// when the item leaves.
var messageRoutes = []string{
	"POST /send", "POST /outbox", "POST /{id}/messages", "PUT /messages/{id}", "POST /messages/{id}/reaction", "POST /messages/{id}/forward",
	"POST /messages/{id}/pin", "DELETE /messages/{id}/pin", "POST /messages/{id}/vote",
}

// The kinds of requests.
var (
	// PrivateMessage also covers a change of the chat's timer, group invitations, and the reply to a rejected call.
	PrivateMessage = &Kind{
		Name:   "Message to a person",
		Routes: append([]string{"PATCH /chats/{chat}"}, messageRoutes...),
		Exempt: []Exemption{notAudited},
	}
	GroupMessage = &Kind{
		Name:   "Message to a group",
		Routes: messageRoutes,
		Exempt: []Exemption{{[]Rule{OptOuts, NewChats}, "A group's message can't leave out a member."}, notAudited},
	}
	Deletion = &Kind{
		Name:   "Deleting a message or status",
		Routes: []string{"DELETE /messages/{id}", "DELETE /stories/{id}"},
		Exempt: []Exemption{{[]Rule{OptOuts, NewChats, Storage, BotPause}, "Taking something back must always be possible."}},
	}
	OptOutReply = &Kind{
		Name:   "Confirming an opt-out",
		Exempt: []Exemption{{[]Rule{OptOuts, NewChats, Storage, BotPause}, "The person has just asked for it."}, notAudited},
	}
	ChannelPost = &Kind{
		Name:   "Post or reaction in a channel",
		Routes: []string{"POST /send", "POST /messages/{id}/reaction"},
		Exempt: []Exemption{{[]Rule{OptOuts, NewChats}, "Followers are anonymous, and have subscribed."}, notAnAnswer, notAudited},
	}
	Status = &Kind{
		Name:   "Status",
		Routes: []string{"POST /stories"},
		Exempt: []Exemption{
			{[]Rule{NewChats}, "Statuses go only to saved contacts, and have their own daily limit."}, notAnAnswer, notAudited,
		},
	}
	GroupAdd = &Kind{
		Name:   "Adding people to a group",
		Routes: []string{"POST /groups", "POST /groups/{id}/participants"},
		Exempt: []Exemption{notAMessage, notAnAnswer, notAudited},
	}
	GroupChange = &Kind{
		Name:   "Changing a group's settings or picture",
		Routes: []string{"PATCH /groups/{id}", "PUT /groups/{id}/picture", "DELETE /groups/{id}/picture"},
		Exempt: []Exemption{
			{[]Rule{OptOuts, NewChats}, "Only members see it."}, {[]Rule{Idempotency}, "Repeating it is harmless."},
			notAMessage, notAnAnswer, notAudited,
		},
	}
	Signal = &Kind{
		Name:   "Read receipt or typing indicator",
		Routes: []string{"POST /chats/{chat}/read", "POST /chats/{chat}/typing"},
		Exempt: []Exemption{
			{[]Rule{OptOuts, NewChats}, "It causes no notification. Typing with `unless_bot_paused` does obey opt-outs."},
			{[]Rule{Idempotency}, "Repeating it is harmless."}, notAMessage, notAudited,
		},
	}
)
