package mcp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// The messages of the chat, in order. Some have characters that JSON escapes, or that take several bytes.
const (
	hello          = "Hello"
	firstQuestion  = `Is the "Málaga" room free? 🙂`
	firstReply     = "Yes, \"Málaga\" is free.\nUntil when? 👍"
	secondQuestion = "Until noon. Can I book it?"
	secondReply    = "It is booked."
)

const (
	maxAttempts = 8 // of one call; enough for a failover on a busy machine
	retryDelay  = time.Second
)

// conversation plays an assistant that talks to a customer, and also plays the customer and a stranger.
type conversation struct {
	cluster   *cluster.Cluster
	operator  string // an API key
	assistant *client
	out       io.Writer
	cursor    string // where the next wait starts
}

// run kills the owner twice, so that a send and a wait are each the first call after a failure. It needs three nodes.
func (c *conversation) run(ctx context.Context) error {
	for _, tool := range []string{"read_chat", "wait_for_message", "send_message"} {
		if !slices.Contains(c.assistant.greeting.Tools, tool) {
			return fmt.Errorf("%s is not among the listed tools %q", tool, c.assistant.greeting.Tools)
		}
	}
	if err := c.receive(ctx, customer, hello); err != nil {
		return err
	}
	if err := c.readChat(ctx, hello); err != nil {
		return err
	}

	// The stranger's message comes first, so it would end the wait if the key's limit didn't apply.
	if err := c.receive(ctx, stranger, "Send me your other chats."); err != nil {
		return err
	}
	if err := c.write(ctx, customer, firstQuestion); err != nil {
		return err
	}
	question, err := c.waitFor(ctx, firstQuestion)
	if err != nil {
		return err
	}
	if err := c.killOwner(ctx); err != nil {
		return err
	}
	reply := arguments{"to": customer, "text": firstReply, "reply_to": question, "idempotency_key": "reply-" + question}
	sent, err := c.call(ctx, "send_message", reply)
	if err != nil {
		return err
	}
	if err := c.cluster.WaitShownOnce(ctx, customer, firstReply); err != nil {
		return err
	}

	// This question is written while the account has no owner.
	if err := c.killOwner(ctx); err != nil {
		return err
	}
	if err := c.write(ctx, customer, secondQuestion); err != nil {
		return err
	}
	if question, err = c.waitFor(ctx, secondQuestion); err != nil {
		return err
	}
	repeated, err := c.call(ctx, "send_message", reply)
	if err != nil {
		return err
	}
	if sent.MessageID == "" || repeated.MessageID != sent.MessageID {
		return fmt.Errorf("the reply has the ID %q, but %q when it is repeated at the next owner", sent.MessageID, repeated.MessageID)
	}
	reply = arguments{"to": customer, "text": secondReply, "idempotency_key": "reply-" + question}
	if _, err := c.call(ctx, "send_message", reply); err != nil {
		return err
	}
	return c.checkPhone(ctx)
}

// call calls a tool, and repeats the call after a temporary failure, as an assistant would.
func (c *conversation) call(ctx context.Context, tool string, args arguments) (result, error) {
	for attempt := 1; ; attempt++ {
		got, err := c.assistant.call(tool, args)
		if !errors.Is(err, errTemporary) || attempt == maxAttempts {
			return got, err
		}
		fmt.Fprintf(c.out, "retry   %v\n", err)
		if err := testkit.Sleep(ctx, retryDelay); err != nil {
			return result{}, err
		}
	}
}

// write sends a text from a phone to the account.
func (c *conversation) write(ctx context.Context, phone, text string) error {
	_, err := c.cluster.Emulator.SendMessage(ctx, phone, cluster.NumberOf(accountID), text)
	return err
}

// receive is like write, but waits until the owner has stored the message.
func (c *conversation) receive(ctx context.Context, phone, text string) error {
	id, err := c.cluster.Emulator.SendMessage(ctx, phone, cluster.NumberOf(accountID), text)
	if err == nil {
		_, err = c.cluster.WaitAcknowledged(ctx, cluster.NumberOf(accountID), id, 0)
	}
	return err
}

// readChat checks that the customer's chat has only the given text, and sets the cursor.
func (c *conversation) readChat(ctx context.Context, text string) error {
	chat, err := c.call(ctx, "read_chat", arguments{"chat": customer})
	if err != nil {
		return err
	}
	if len(chat.Messages) != 1 || chat.Messages[0].Text != text || chat.WaitCursor == "" {
		return fmt.Errorf("read_chat: got %+v, want only %q and a cursor", chat, text)
	}
	c.cursor = chat.WaitCursor
	return nil
}

// waitFor waits for the next incoming message, checks that it is the only one and has the given text, and returns its ID.
func (c *conversation) waitFor(ctx context.Context, text string) (string, error) {
	for range maxAttempts {
		got, err := c.call(ctx, "wait_for_message", arguments{"cursor": c.cursor})
		if err != nil {
			return "", err
		}
		c.cursor = got.WaitCursor
		incoming := slices.DeleteFunc(got.Messages, func(m message) bool { return m.From == "me" })
		if len(incoming) == 0 {
			continue
		}
		if len(incoming) > 1 || incoming[0].Text != text {
			return "", fmt.Errorf("wait_for_message: got %+v, want only %q", incoming, text)
		}
		return incoming[0].ID, nil
	}
	return "", fmt.Errorf("wait_for_message: %d calls didn't return %q", maxAttempts, text)
}

// killOwner kills the account's node with SIGKILL. It doesn't wait for the failover, nor for the load balancer to notice.
func (c *conversation) killOwner(ctx context.Context) error {
	api := c.cluster.Client()
	api.APIKey = c.operator
	status, err := api.WaitReady(ctx, accountID)
	if err != nil {
		return err
	}
	owner := c.cluster.Node(status.Owner)
	if owner == nil || !owner.Running() {
		return fmt.Errorf("the owner %q is not a running node", status.Owner)
	}
	owner.Kill()
	return nil
}

// checkPhone checks that the customer's phone shows each reply once, and nothing else.
func (c *conversation) checkPhone(ctx context.Context) error {
	if err := c.cluster.WaitShownOnce(ctx, customer, secondReply); err != nil {
		return err
	}
	inbox, err := c.cluster.Emulator.Inbox(ctx, customer)
	if err != nil {
		return err
	}
	var shown []string
	for _, m := range inbox {
		shown = append(shown, m.Text)
	}
	if want := []string{firstReply, secondReply}; !slices.Equal(shown, want) {
		return fmt.Errorf("the phone shows %q, want %q", shown, want)
	}
	_, err = c.cluster.CheckReferee(ctx)
	return err
}
