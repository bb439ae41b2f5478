package n8n

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// checks lists the checks in the order in which they run. Each has its own flow and phone.
var checks = []struct {
	title string
	run   func(*fixture, context.Context) error
}{
	{"the credential's test accepts the key and rejects a wrong one", (*fixture).checkCredential},
	{"a text with quotes and a PDF each get one reply", (*fixture).checkReplies},
	{"each message gets one reply when the flow fails after replying", (*fixture).checkFailingFlow},
	{"a forged or repeated call to the webhook starts nothing", (*fixture).checkForgedCalls},
	{"deactivating the flow leaves no webhook behind", (*fixture).checkDeactivation},
	{"a test run in the editor leaves the active flow's webhook and no other", (*fixture).checkTestRun},
	{"a bot replies once to a burst, and not in a paused chat", (*fixture).checkBot},
	{"a failed item keeps its fields on the error output", (*fixture).checkErrorOutput},
	{"every other action works", (*fixture).checkActions},
	{"messages that arrive while n8n is stopped each get one reply", (*fixture).checkRestart},
	{"each message gets one reply when the account's node is killed", (*fixture).checkKilledNode},
}

func (f *fixture) checkCredential(ctx context.Context) error {
	for _, test := range []struct{ key, want string }{{f.key, "OK"}, {f.key + "x", "Error"}} {
		credential := f.credentialWith(test.key)
		credential["id"] = f.credential
		var result struct{ Status, Message string }
		if err := f.n8n.rest(ctx, "/credentials/test", object{"credentials": credential}, &result); err != nil {
			return err
		}
		if result.Status != test.want {
			return fmt.Errorf("the result is %+v, want the status %s", result, test.want)
		}
	}
	return nil
}

// converse activates a flow, sends it a text and a PDF, and checks the replies.
func (f *fixture) converse(ctx context.Context, w *flow, status string) (*chat, []execution, error) {
	c, err := f.startChat(ctx, w)
	if err != nil {
		return nil, nil, err
	}
	if err := c.write(ctx, pdfMessage(), textMessage()); err != nil {
		return nil, nil, err
	}
	executions, err := c.checkEchoes(ctx, status)
	return c, executions, err
}

func (f *fixture) checkReplies(ctx context.Context) error {
	_, _, err := f.converse(ctx, f.echoFlow(), "success")
	return err
}

func (f *fixture) checkFailingFlow(ctx context.Context) error {
	_, executions, err := f.converse(ctx, f.failingFlow(), "error")
	for _, e := range executions {
		if e.Data.ResultData.LastNodeExecuted != failureName {
			err = errors.Join(err, fmt.Errorf("an execution ended with %v, want node %q", e, failureName))
		}
	}
	return err
}

func (f *fixture) checkForgedCalls(ctx context.Context) error {
	c, _, err := f.converse(ctx, f.echoFlow(), "success")
	if err != nil {
		return err
	}
	genuine := f.relay.latest.Load()
	// The forgeries have a new event ID. Otherwise a trigger that checks no signature would still drop them as repeats.
	id := genuine.header.Get("Webhook-Id")
	newID := genuine.header.Clone()
	newID.Set("Webhook-Id", id+"x")
	unsigned := newID.Clone()
	unsigned.Del("Webhook-Signature")
	altered := bytes.ReplaceAll(genuine.body, []byte(id), []byte(id+"x"))
	for _, call := range []struct {
		name   string
		header http.Header
		body   []byte
		want   int
	}{
		{"a call without headers", nil, altered, http.StatusUnauthorized},
		{"a call without a signature", unsigned, altered, http.StatusUnauthorized},
		{"a call with another event's signature", newID, altered, http.StatusUnauthorized},
		{"a call with an altered body", genuine.header, altered, http.StatusUnauthorized},
		{"a repeated delivery", genuine.header, genuine.body, http.StatusOK},
	} {
		status, response, err := roundTrip(ctx, http.DefaultClient, http.MethodPost, serverURL+genuine.path, call.header, call.body)
		if err != nil {
			return err
		}
		if status != call.want {
			return fmt.Errorf("%s got %d %s, want %d", call.name, status, response, call.want)
		}
	}
	// An execution that one of those calls started would be listed by the time a later message has its reply.
	if err := c.write(ctx, textMessage()); err != nil {
		return err
	}
	_, err = c.checkEchoes(ctx, "success")
	return err
}

func (f *fixture) checkDeactivation(ctx context.Context) error {
	if _, _, err := f.converse(ctx, f.echoFlow(), "success"); err != nil {
		return err
	}
	if err := f.n8n.deactivateAll(ctx); err != nil {
		return err
	}
	return f.awaitWebhooks(ctx, 0)
}

// checkTestRun listens for a test event while the flow is active. n8n then registers a second webhook, with another URL.
func (f *fixture) checkTestRun(ctx context.Context) error {
	c, err := f.startChat(ctx, f.newFlow())
	if err != nil {
		return err
	}
	before, err := f.webhooks(ctx)
	if err != nil {
		return err
	}
	if err := f.n8n.rest(ctx, "/workflows/"+c.flowID+"/run", object{"triggerToStartFrom": object{"name": triggerName}}, nil); err != nil {
		return err
	}
	if err := f.awaitWebhooks(ctx, 2); err != nil {
		return err
	}
	c.extraRuns++
	if err := c.write(ctx, textMessage()); err != nil {
		return err
	}
	if err := f.awaitWebhooks(ctx, 1); err != nil {
		return err
	}
	after, err := f.webhooks(ctx)
	if err != nil {
		return err
	}
	if after[0].ID != before[0].ID {
		return fmt.Errorf("the remaining webhook is %+v, want %+v", after[0], before[0])
	}
	// The active flow must still know its secret and its webhook's ID.
	if err := c.write(ctx, textMessage()); err != nil {
		return err
	}
	if _, err := c.awaitExecutions(ctx, "success"); err != nil {
		return err
	}
	if err := f.n8n.deactivateAll(ctx); err != nil {
		return err
	}
	return f.awaitWebhooks(ctx, 0)
}

func (f *fixture) checkRestart(ctx context.Context) error {
	c, _, err := f.converse(ctx, f.echoFlow(), "success")
	if err != nil {
		return err
	}
	f.relay.down.Store(true)
	_, err = f.server.Terminate(ctx)
	err = errors.Join(err, c.write(ctx, pdfMessage(), textMessage()), f.server.Start(ctx))
	f.relay.down.Store(false)
	if err != nil {
		return err
	}
	_, err = c.checkEchoes(ctx, "success")
	return err
}

// checkKilledNode kills the account's node at the worst moment: the phone has the reply, but the flow's request has no response yet.
// Another message arrives while the account has no node.
func (f *fixture) checkKilledNode(ctx context.Context) error {
	c, err := f.startChat(ctx, f.echoFlow())
	if err != nil {
		return err
	}
	for _, message := range []phone.SendRequest{textMessage(), pdfMessage()} {
		status, err := f.client.WaitReady(ctx, accountID)
		if err != nil {
			return err
		}
		if err := f.cluster.Emulator.SetFault(ctx, fault.Fault{Kind: fault.LoseAck, Number: cluster.NumberOf(accountID)}); err != nil {
			return err
		}
		if err := c.write(ctx, message); err != nil {
			return err
		}
		if _, err := c.awaitInbox(ctx, len(c.sent)); err != nil {
			return err
		}
		f.cluster.Node(status.Owner).Kill()
		if err := errors.Join(f.cluster.Emulator.ClearFaults(ctx), c.write(ctx, message)); err != nil {
			return err
		}
		if _, err := c.checkEchoes(ctx, "success"); err != nil {
			return err
		}
	}
	return nil
}
