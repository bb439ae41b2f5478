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

// Files is a command to send documents. The accounts run concurrently, and each sends its documents in sequence.
type Files struct {
	From []string `json:"from"` // the accounts' numbers
	To   []string `json:"to"`   // recipients, assigned to the accounts round-robin
	Each int      `json:"each"`
	Size int64    `json:"size"` // bytes per document
	Name string   `json:"name"` // prefix for FileName
}

// FileName returns the name of the n-th document of the i-th account.
func (f *Files) FileName(i, n int) string { return fmt.Sprintf("%s-%d-%d.bin", f.Name, i, n) }

// SendFiles runs a Files command. Each account reuses one buffer, in which only the last bytes change between
// documents.
func (p *Pool) SendFiles(ctx context.Context, o Files) (Sent, error) {
	waits := make([]float64, len(o.From)*o.Each)
	generator := upload.NewGenerator(o.Size)
	buffers := make([][]byte, len(o.From))
	for i := range buffers {
		buffers[i] = generator.Document("").Bytes(nil)
	}
	g, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	for i, from := range o.From {
		a, err := p.account(from)
		if err != nil {
			return Sent{}, err
		}
		to := types.NewJID(o.To[i%len(o.To)], types.DefaultUserServer)
		g.Go(func() error {
			for n := range o.Each {
				d := generator.Document(o.FileName(i, n))
				before := time.Now()
				if err := a.sendFile(ctx, to, d.Name, d.Bytes(buffers[i])); err != nil {
					return fmt.Errorf("send %s from %s to %s: %w", d.Name, from, to.User, err)
				}
				waits[i*o.Each+n] = float64(time.Since(before)) / float64(time.Millisecond)
			}
			return nil
		})
	}
	err := g.Wait()
	return Sent{Seconds: time.Since(start).Seconds(), Waits: waits}, err
}

// sendFile uploads a document and sends a message that refers to it.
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
