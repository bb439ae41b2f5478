// Package newchat decides whether a message may start a chat.
package newchat

import (
	"context"
	"time"
)

// Store counts the chats that an account has started. jids are the addresses of one person without devices, the likeliest first.
type Store interface {
	// HasWritten reports whether the event log has an incoming private message from a person.
	HasWritten(ctx context.Context, jids []string) (bool, error)
	// NewChats returns when each chat within account.NewChatWindow was started, oldest first.
	NewChats(ctx context.Context, now time.Time) (startedAt []time.Time, err error)
	// HasNewChat reports whether one of those chats is with a person.
	HasNewChat(ctx context.Context, jids []string, now time.Time) (bool, error)
	// PutNewChat counts a chat with a person.
	PutNewChat(ctx context.Context, jids []string, now time.Time) error
	// DeleteNewChat undoes PutNewChat.
	DeleteNewChat(ctx context.Context, jids []string) error
}
