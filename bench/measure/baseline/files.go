package baseline

import (
	"context"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/testkit/upload"
)

// Files is an order to send documents: each account sends so many, one after the other, and all accounts at once.
type Files struct {
	From []string `json:"from"` // numbers of accounts
	To   []string `json:"to"`   // numbers that they write to, each to one, in turn
	Each int      `json:"each"`
	Size int64    `json:"size"` // bytes of each
	Name string   `json:"name"` // of each, with FileName's numbers behind it
}

// FileName returns the name of the n-th document of the i-th account.
func (f *Files) FileName(i, n int) string { return fmt.Sprintf("%s-%d-%d.bin", f.Name, i, n) }

// SendFiles carries out an order. Each account has one buffer for its documents, of which only the last bytes change.
func (f *Floor) SendFiles(ctx context.Context, o Files) (Sent, error) {
	waits := make([]float64, len(o.From)*o.Each)
	maker := upload.NewMaker(o.Size)
	buffers := make([][]byte, len(o.From))
	for i := range buffers {
		buffers[i] = maker.Document("").Over(nil)
	}
	g, ctx := errgroup.WithContext(ctx)
	begun := time.Now()
	for i, from := range o.From {
		a, err := f.account(from)
		if err != nil {
			return Sent{}, err
		}
		to := types.NewJID(o.To[i%len(o.To)], types.DefaultUserServer)
		g.Go(func() error {
			for n := range o.Each {
				d := maker.Document(o.FileName(i, n))
				before := time.Now()
				if err := a.sendFile(ctx, to, d.Name, d.Over(buffers[i])); err != nil {
					return fmt.Errorf("send %s from %s to %s: %w", d.Name, from, to.User, err)
				}
				waits[i*o.Each+n] = float64(time.Since(before)) / float64(time.Millisecond)
			}
			return nil
		})
	}
	err := g.Wait()
	return Sent{Seconds: time.Since(begun).Seconds(), Waits: waits}, err
}

// sendFile uploads a document and sends the message that shows it.
func (a *account) sendFile(ctx context.Context, to types.JID, name string, plain []byte) error {
	u, err := a.client.Upload(ctx, plain, whatsmeow.MediaDocument)
	if err != nil {
		return err
	}
	_, err = a.client.SendMessage(ctx, to, &waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{
		URL: &u.URL, DirectPath: &u.DirectPath, MediaKey: u.MediaKey, FileSHA256: u.FileSHA256, FileEncSHA256: u.FileEncSHA256,
		FileLength: &u.FileLength, Mimetype: proto.String("application/octet-stream"), FileName: &name, Title: &name,
	}})
	return err
}
