package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/node/ownership"
)

// NumberOf returns a fictitious phone number that is unique to the account.
func NumberOf(cliente ownership.Cliente) string { return fmt.Sprintf("54911%08d", cliente) }

// Pair links an account to a phone as a user would. It adds the phone to the emulator if necessary, waits for a QR code
// and scans it. If the scan is rejected, Pair scans the next code. It returns the status once the session is READY.
func (c *Cluster) Pair(ctx context.Context, cliente ownership.Cliente, number string) (Status, error) {
	if c.Emulator == nil {
		return Status{}, errors.New("pairing needs the emulator")
	}
	return Pair(ctx, c.Client(), c.Emulator, cliente, number)
}

// PairByCode links an account to an existing phone with a pairing code.
func (c *Cluster) PairByCode(ctx context.Context, cliente ownership.Cliente, number string) (Status, error) {
	client := c.Client()
	code, err := client.PairingCode(ctx, cliente, number)
	if err != nil {
		return Status{}, err
	}
	if _, err := c.Emulator.EnterCode(ctx, number, code); err != nil {
		return Status{}, fmt.Errorf("entering the pairing code of account %s: %w", cliente, err)
	}
	return client.WaitReady(ctx, cliente)
}

// Pair is like Cluster.Pair, for a cluster that was started in another way.
func Pair(ctx context.Context, client *Client, phones *control.Client, cliente ownership.Cliente, number string) (Status, error) {
	if _, err := phones.AddPhone(ctx, number, "Cliente "+cliente.String()); err != nil && !errors.Is(err, server.ErrConflict) {
		return Status{}, err
	}
	for picture := ""; ; {
		var err error
		if picture, err = nextCode(ctx, client, cliente, picture); err != nil {
			return Status{}, err
		}
		if _, err = phones.Scan(ctx, number, picture); err == nil {
			return client.WaitReady(ctx, cliente)
		}
		if !errors.Is(err, server.ErrConflict) {
			return Status{}, fmt.Errorf("scanning the QR code of account %s: %w", cliente, err)
		}
	}
}

// nextCode waits for a QR code that differs from previous.
func nextCode(ctx context.Context, client *Client, cliente ownership.Cliente, previous string) (picture string, err error) {
	err = testkit.Await(ctx, fmt.Sprintf("QR code of account %s", cliente), func(ctx context.Context) (bool, string, error) {
		var err error
		picture, err = client.QRCode(ctx, cliente)
		if err == nil {
			return picture != previous, "the same code", nil
		}
		var apiErr *APIError
		if errors.As(err, &apiErr) && apiErr.Status == http.StatusConflict {
			return false, "", err // the account is already paired, or can't be paired
		}
		return false, err.Error(), nil
	})
	return picture, err
}
