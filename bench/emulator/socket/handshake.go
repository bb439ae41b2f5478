package socket

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/proto/waWa6"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/noise"
)

// handshakeTimeout limits the handshake. whatsmeow gives up on the server after 20 s.
const handshakeTimeout = 30 * time.Second

// Handshake runs the server side of the handshake and returns the client's payload and static key. A client that has
// cached the server's static key uses IK, which takes one message from each side. Other clients use XX, which takes a
// second message from the client.
func (c *Conn) Handshake(id *Identity) (*waWa6.ClientPayload, [32]byte, error) {
	var static [32]byte
	ctx, cancel := context.WithTimeout(c.ctx, handshakeTimeout)
	defer cancel()
	header, err := c.readHeader(ctx)
	if err != nil {
		return nil, static, err
	}
	var message waWa6.HandshakeMessage
	if err = c.readProto(ctx, &message); err != nil {
		return nil, static, err
	}
	hello := message.GetClientHello()
	if len(hello.GetStatic()) == 0 {
		hs, err := noise.Start(header)
		if err != nil {
			return nil, static, err
		}
		return c.finishXX(ctx, id, hs, hello)
	}
	payload, static, err := c.handshakeIK(id, header, hello)
	if !errors.Is(err, noise.ErrOtherKey) {
		return payload, static, err
	}
	c.host.Log.Debug("IK handshake failed; falling back to XX", "err", err)
	hs, err := noise.StartFallback(header)
	if err != nil {
		return nil, static, err
	}
	return c.finishXX(ctx, id, hs, hello)
}

// handshakeIK completes an IK handshake. If it returns noise.ErrOtherKey, it has sent nothing.
func (c *Conn) handshakeIK(id *Identity, header []byte, hello *waWa6.HandshakeMessage_ClientHello) (*waWa6.ClientPayload, [32]byte, error) {
	hs, err := noise.StartIK(header)
	if err != nil {
		return nil, [32]byte{}, err
	}
	helloIK := noise.HelloIK{Ephemeral: hello.GetEphemeral(), Static: hello.GetStatic(), Payload: hello.GetPayload()}
	resp, err := hs.Respond(helloIK, id.static, id.chain)
	if err != nil {
		return nil, [32]byte{}, err
	}
	if err = c.putServerHello(&waWa6.HandshakeMessage_ServerHello{Ephemeral: resp.Ephemeral, Payload: resp.Certificate}); err != nil {
		return nil, [32]byte{}, err
	}
	payload, err := c.establish(hs, resp.Payload)
	return payload, resp.Static, err
}

// finishXX sends ServerHello and reads ClientFinish.
func (c *Conn) finishXX(ctx context.Context, id *Identity, hs *noise.Handshake, hello *waWa6.HandshakeMessage_ClientHello) (
	*waWa6.ClientPayload, [32]byte, error) {
	var static [32]byte
	ephemeral, encStatic, encCert, err := hs.Hello(hello.GetEphemeral(), id.static, id.chain)
	if err != nil {
		return nil, static, err
	}
	if err = c.putServerHello(&waWa6.HandshakeMessage_ServerHello{Ephemeral: ephemeral, Static: encStatic, Payload: encCert}); err != nil {
		return nil, static, err
	}
	var finish waWa6.HandshakeMessage
	if err = c.readProto(ctx, &finish); err != nil {
		return nil, static, err
	}
	static, raw, err := hs.Finish(finish.GetClientFinish().GetStatic(), finish.GetClientFinish().GetPayload())
	if err != nil {
		return nil, static, err
	}
	payload, err := c.establish(hs, raw)
	return payload, static, err
}

// establish installs the ciphers of a completed handshake and parses the client's payload.
func (c *Conn) establish(hs *noise.Handshake, raw []byte) (*waWa6.ClientPayload, error) {
	var err error
	if c.receive, c.send, err = hs.Ciphers(); err != nil {
		return nil, err
	}
	var payload waWa6.ClientPayload
	if err = proto.Unmarshal(raw, &payload); err != nil {
		return nil, fmt.Errorf("client payload: %w", err)
	}
	return &payload, nil
}

func (c *Conn) putServerHello(hello *waWa6.HandshakeMessage_ServerHello) error {
	resp, err := proto.Marshal(&waWa6.HandshakeMessage{ServerHello: hello})
	if err != nil {
		return err
	}
	c.putRaw(resp)
	return nil
}

func (c *Conn) readProto(ctx context.Context, into proto.Message) error {
	frame, err := c.readFrame(ctx)
	if err != nil {
		return err
	}
	return proto.Unmarshal(frame, into)
}
