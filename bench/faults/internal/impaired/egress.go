package impaired

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// addressForbidden closes a node's sockets, and responds to its new ones with 403. WhatsApp's page still loads.
func addressForbidden(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return runHandover(ctx, fx, r, func(n *cluster.Node) (finding, error) {
		owned, err := fx.AccountsByOwner(ctx)
		if err != nil {
			return finding{}, err
		}

		host, _, _ := net.SplitHostPort(n.GossipAddr())
		err = fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Forbid, Source: host})
		for _, c := range owned[n.Name()] {
			err = errors.Join(err, fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Drop, Number: cluster.NumberOf(c)}))
		}
		return finding{"whatsapp", []string{"403"}}, err
	})
}

// blockedEgress is a cluster in which one node can't reach a web server.
type blockedEgress struct {
	*harness.Fixture
	victim, other *cluster.Node
	account       ownership.Cliente // runs on the victim
	url           string
	label         string // how failures name the victim
}

func egressBlocked(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	server, err := serve(func(http.ResponseWriter, *http.Request) {})
	if err != nil {
		return err
	}
	defer server.Close()

	_, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	if err := fx.Network.Drop(ctx, victim.Name(), []string{"tcp dport " + port + " reject with tcp reset"}, nil); err != nil {
		return err
	}

	b := blockedEgress{fx, victim, otherThan(fx, victim), owned[0], server.URL, "(node: " + victim.Name() + ")"}
	if err := errors.Join(b.checkWebhook(ctx), b.checkFiles(ctx)); err != nil {
		return err
	}

	stop := everySecond(ctx, func(ctx context.Context, _ int) {
		start := time.Now()
		_, err := sendFile(ctx, b.other, b.account, 1000)
		fx.Observe(start, err)
	})
	defer stop()

	if err := awaitFinding(ctx, fx, r, victim, finding{"failing", []string{"file transfers", "502"}}); err != nil {
		return err
	}
	return requireService(ctx, fx, r)
}

func (b blockedEgress) checkWebhook(ctx context.Context) error {
	hook, err := b.other.Client().AddWebhook(ctx, b.account, cluster.Webhook{URL: b.url, Events: []string{"message"}})
	if err != nil {
		return err
	}
	call := func(n *cluster.Node, method, path string) string {
		return fmt.Sprint(n.Client().Do(ctx, method, "/webhooks/"+hook.ID+path, b.account, nil))
	}

	for range 2 { // an endpoint counts as down only if several events fail
		if _, err := b.Emulator.SendMessage(ctx, harness.WriterTo(b.account), cluster.NumberOf(b.account), "Hello"); err != nil {
			return err
		}
	}
	err = await(ctx, "failures that name the node", func(context.Context) (bool, string, error) {
		err := errors.Join(
			wantTexts(call(b.other, http.MethodGet, ""), b.label),
			wantTexts(call(b.other, http.MethodGet, "/attempts"), b.label),
			wantLoggedOnce(b.victim, "the endpoint of a webhook is down", b.label),
		)
		return err == nil, fmt.Sprint(err), nil
	})

	return errors.Join(err,
		wantTexts(call(b.victim, http.MethodPost, "/test"), `"ok":false`, b.label),
		wantTexts(call(b.other, http.MethodPost, "/test"), `"ok":true`, `"message":null`, `"node":"`+b.other.Name()+`"`),
	)
}

// checkFiles fails the media hosts with a fault, because they share their port with the emulator's sockets.
func (b blockedEgress) checkFiles(ctx context.Context) error {
	id, err := sendFile(ctx, b.other, b.account, 1000)
	if err != nil {
		return err
	}
	if err := b.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Media, Status: http.StatusBadGateway}); err != nil {
		return err
	}

	_, uploadErr := sendFile(ctx, b.other, b.account, 1000)
	return errors.Join(
		wantTexts(uploadErr, "UPLOAD_FAILED", b.label),
		wantLoggedOnce(b.victim, "uploading a file to WhatsApp failed", b.label),

		wantTexts(download(ctx, b.victim, b.account, id), "WHATSAPP_UNAVAILABLE", b.label),
		wantLoggedOnce(b.victim, "downloading a file from WhatsApp failed", b.label),

		wantTexts(sendURL(ctx, b.other, b.account, b.url), "MEDIA_FETCH_FAILED", b.label),
		wantTexts(sendURL(ctx, b.victim, b.account, b.url), "MEDIA_FETCH_FAILED", b.label),
		wantLoggedOnce(b.victim, "fetching a file from its URL failed", b.label),
	)
}
