package selftest

import (
	"context"
	"fmt"
)

// check tests one feature.
type check struct {
	level      string // levelRead, levelMessages, or a value of --with
	name       string
	plan       string // what the check does to the accounts
	run        func(*run, context.Context) error
	needsPhone bool // the other account can't see the result
}

// The levels that need no --with.
const (
	levelRead     = "read"
	levelMessages = "messages"
)

// allChecks returns the checks in the order in which they run.
func allChecks() []check {
	reads := func(name string, run func(*run, context.Context) error) check {
		return check{level: levelRead, name: name, run: run}
	}
	sends := func(name, plan string, run func(*run, context.Context) error) check {
		return check{level: levelMessages, name: name, plan: plan, run: run}
	}

	checks := []check{
		reads("version", (*run).checkVersion),
		reads("quota", reading("/session/limits")),
		reads("profile", reading("/profile")),
		reads("group list", reading("/groups")),
		reads("channel list", reading("/channels")),
		sends("text", "sends a text from the first account to the second", (*run).checkText),
		sends("delivery receipt", "waits for the text's delivery receipt", (*run).checkDelivered),
		sends("read receipt", "marks the text as read on the second account", (*run).checkRead),
		sends("reply", "answers from the second account, with a quote", (*run).checkReply),
		sends("reaction", "reacts to the text from the second account", (*run).checkReaction),
		sends("edit", "edits the text", (*run).checkEdit),
		sends("pin", "pins the text, and unpins it", (*run).checkPin),
		sends("forward", "forwards the reply", (*run).checkForward),
		sends("deletion", "sends a text, and deletes it for everyone", (*run).checkDeletion),
		sends("poll", "sends a poll", (*run).checkPoll),
		sends("vote", "votes in the poll from the second account", (*run).checkVote),
	}
	for _, f := range files {
		checks = append(checks, sends(f.kind, "sends a small file, and downloads it", f.check))
	}
	return append(checks,
		sends("album", "sends an image and a video together", (*run).checkAlbum),
		sends("repeated key", "sends a text twice with one idempotency key", (*run).checkRepeatedKey),
		sends("stop and start", "stops the second account, sends it a text, and starts it", (*run).checkRestart),
		check{level: "groups", name: "group", plan: "writes in a group of the two, and creates it once", run: (*run).checkGroup},
		check{level: "profile", name: "about", plan: "changes the first account's About text, and restores it", run: (*run).checkAbout},
		check{level: "history", name: "history", plan: "asks the first phone for older messages of this chat", run: (*run).checkHistory},
		check{level: "status", name: "status", plan: "posts a status to the second number, which the first phone must have saved, and deletes it",
			run: (*run).checkStatus, needsPhone: true},
	)
}

func (r *run) checkVersion(ctx context.Context) error {
	var health struct{ Version string }
	if err := r.get(ctx, r.first, "/health", &health); err != nil {
		return err
	}

	r.report.NodeVersion = health.Version
	r.printf("        The node runs version %s.", health.Version)
	return nil
}

// reading returns a check that both accounts can read a route that queries WhatsApp.
func reading(path string) func(*run, context.Context) error {
	return func(r *run, ctx context.Context) error {
		for _, s := range []*side{r.first, r.second} {
			if err := r.get(ctx, s, path, nil); err != nil {
				return fmt.Errorf("account %d: %w", s.id, err)
			}
		}
		return nil
	}
}

// expect returns err, or else errWrongResult unless ok is set.
func expect(err error, ok bool, problem string) error {
	if err != nil || ok {
		return err
	}
	return fmt.Errorf("%w: %s", errWrongResult, problem)
}
