package send

import (
	"context"
	"time"

	"session-manager/node/sendrules"
	"session-manager/node/session/internal/keyed"
)

// Job describes a message to the pipeline.
type Job struct {
	Kind     *sendrules.Kind
	Carrier  Carrier
	Key      string
	BodyHash [32]byte
	// MaxPaceWait is how long the caller is willing to wait for the account's pace.
	MaxPaceWait time.Duration
	// Invalid is the error of a malformed request, which the pipeline only counts and returns.
	Invalid error

	// Only messages to chats set these fields.
	recipient  *Recipient
	fromOutbox bool
	isLight    bool // the message is cheap to build, and Transmit itself detects a retry
}

// Carrier builds and transmits one message, and keeps its result.
type Carrier interface {
	// Recall reports how far the earlier attempts at a stored request got. If one is Complete, the carrier takes over its result.
	Recall(ctx context.Context, request *keyed.Request) (Progress, error)
	// Resolve finds and validates the message's destination, and may ask WhatsApp.
	Resolve(ctx context.Context) error
	// Build builds the content and uploads its files.
	Build(ctx context.Context, request *keyed.Request) error
	// Commit stores what a retry needs to know. The send lock is held.
	Commit(ctx context.Context, request *keyed.Request) error
	// Transmit sends the message, and waits for WhatsApp's response. The send lock is held.
	Transmit(ctx context.Context, request *keyed.Request) (Transmission, error)
	// Explain returns the error to report for a failed request. It may ask WhatsApp, because the send lock has been released.
	Explain(ctx context.Context, err error) error
}

// Transmission describes what Carrier.Transmit has done, even if it failed.
type Transmission struct {
	MaybeArrived bool // WhatsApp may have accepted the message
	Replayed     bool // an earlier attempt turned out to be complete
}

// pipeline is the state of one job.
type pipeline struct {
	Job
	sender  *Sender
	request *keyed.Request

	recalled bool     // earlier is known
	earlier  Progress // how far earlier attempts got
	hasTurn  bool     // the send lock is held, and a slot was acquired
	sent     Transmission

	isLockTrial bool      // the message tests a lock that WhatsApp hasn't confirmed
	takeoverAt  time.Time // when a person's message left, if its chat may need a person
}

// Run sends a message, and returns when WhatsApp's server has acknowledged it or an earlier attempt with the same key. The carrier has the
// result. The errors are those of Send, and the carrier's own.
func (s *Sender) Run(ctx context.Context, job Job) (err error) {
	p := &pipeline{Job: job, sender: s}
	defer func() { p.count(ctx, err) }()

	if err := p.admit(); err != nil {
		return err
	}
	defer s.conn.Leave()

	if !s.conn.Sends.Enter(p.patience(ctx)) {
		return errOverloaded
	}
	defer s.conn.Sends.Leave()

	if p.request, err = s.keyed.Begin(ctx, job.Key, job.BodyHash); err != nil {
		return err
	}
	defer func() { p.request.End(err) }()

	if err := p.send(ctx); err != nil {
		return job.Carrier.Explain(ctx, s.blameOverload(err))
	}
	return nil
}

// send takes an admitted message through the steps that precede its transmission, and transmits it.
func (p *pipeline) send(ctx context.Context) (err error) {
	defer p.endTurn()

	for _, step := range []func(context.Context) error{
		p.awaitOptOuts,
		p.joinLine,
		p.recognizeRetry,
		p.checkSuspension,
		p.checkStorage,
		p.recipient.Check, // before the lookup, so that a rejected message causes no query
		p.Carrier.Resolve,
		p.recipient.checkUnreadable,
		p.recipient.CheckOptOut, // the lookup may have revealed a listed LID
		p.checkLock,             // after the lookup, because a privacy token is stored by LID
		p.checkBotPause,
		p.checkPace,
		p.build,
		p.waitForTurn,
		p.recognizeRetry, // this step and the next four check again, because the message may have waited
		p.checkSuspension,
		p.checkBotPause,
		p.checkLock,
		p.recipient.Reserve,
		p.countBotTurn,
		p.noteTakeover,
		p.commit,
	} {
		if err := step(ctx); err != nil {
			return p.replayOrReject(ctx, err)
		}
		if p.earlier == Complete {
			return nil
		}
	}

	p.sent, err = p.Carrier.Transmit(ctx, p.request)
	if err != nil {
		return err
	}

	p.endWait()
	if p.isLockTrial && !p.sent.Replayed {
		p.sender.limits.LiftLock()
	}
	return nil
}

// admit registers the job with the session. If it succeeds, the caller must call conn.Conn.Leave.
func (p *pipeline) admit() error {
	if p.Invalid != nil {
		return p.Invalid
	}
	if !p.fromOutbox {
		p.sender.conn.Node.LastDirectSend.Store(new(time.Now()))
	}
	return p.sender.conn.Admit()
}

func (p *pipeline) build(ctx context.Context) error {
	p.request.Suspend() // until the turn has come
	return p.Carrier.Build(ctx, p.request)
}

func (p *pipeline) commit(ctx context.Context) error { return p.Carrier.Commit(ctx, p.request) }

// endTurn gives back what the job has reserved.
func (p *pipeline) endTurn() {
	if !p.sent.MaybeArrived {
		p.recipient.Release()
	}
	if p.hasTurn {
		p.sender.conn.Sends.Release()
		p.sender.Unlock()
	}
}
