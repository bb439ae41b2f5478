package peer

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"
)

// In the handshake, the caller names the node that it expects, and both sides prove that they know the cluster secret
// before anything else is sent. The callee goes first. Each message consists of the magic "\x00SMP", the version Wire
// (1 byte), a big-endian length (2 bytes) and JSON. No HTTP request starts with a zero byte. The messages are, in
// order:
//
//   - hello, from the caller: a nonce, the fingerprints of its secrets, both node names, and the address that it dialed
//   - reply, from the callee: a nonce, the fingerprint of the chosen secret, and a MAC
//   - proof, from the caller: a MAC of the same data in the caller's role
//   - verdict, from the callee
//
// Each MAC covers both nonces and both names, so it is useless on another connection. With TLS it also covers the
// channel binding, which rules out a man in the middle. The callee rejects a hello for another node or address, so
// forging a node's record and relaying hellos gains nothing.

const (
	magic             = "\x00SMP"
	messageHeaderSize = len(magic) + 1 + 2
	maxMessageSize    = 4 << 10 // bytes of JSON; names and addresses are short
	nonceSize         = 32
)

type hello struct {
	Nonce   []byte   `json:"nonce"`
	Keys    []string `json:"keys"` // fingerprints
	Caller  string   `json:"caller"`
	Callee  string   `json:"callee"`
	Address string   `json:"address"`
}

type reply struct {
	Nonce   []byte `json:"nonce,omitempty"`
	Key     string `json:"key,omitempty"` // fingerprint
	MAC     []byte `json:"mac,omitempty"`
	Refused string `json:"refused,omitempty"`
}

// A MAC includes the sender's role, so that it can't be reflected back.
const (
	asCallee = "callee"
	asCaller = "caller"
)

// handshakeMAC returns the MAC for one side of a handshake. The encoded hello is prefixed with its length.
func handshakeMAC(secret []byte, role string, encoded []byte, nonce []byte, binding []byte) []byte {
	var length [4]byte
	binary.BigEndian.PutUint32(length[:], uint32(len(encoded)))
	return mac(secret, "session-manager peer 1 ", role, string(length[:]), string(encoded), string(nonce), string(binding))
}

// Handshake runs the caller's side of the handshake on conn. It closes conn on failure.
func (p *Authenticator) Handshake(ctx context.Context, conn net.Conn, to Node) error {
	deadline, _ := ctx.Deadline()
	err := conn.SetDeadline(deadline)
	if err == nil {
		err = p.handshake(conn, to)
	}
	if err == nil {
		err = conn.SetDeadline(time.Time{})
	}
	if err != nil {
		_ = conn.Close()
		var network net.Error
		switch {
		case errors.Is(err, ErrRejected):
		case errors.As(err, &network), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.ErrClosedPipe):
			err = fmt.Errorf("%w: %w", ErrHandshakeAborted, err) // typical of a node that is paused or exiting
		default:
			err = fmt.Errorf("%w: %w", ErrPeerAuth, err)
		}
	}
	return err
}

func (p *Authenticator) handshake(conn net.Conn, to Node) error {
	keys := p.currentSecrets().Keys
	mine := hello{Nonce: nonce(), Caller: p.Node, Callee: to.Name, Address: to.Address}
	for _, key := range keys {
		mine.Keys = append(mine.Keys, Fingerprint(key))
	}
	encoded, err := writeMessage(conn, mine)
	if err != nil {
		return err
	}
	var theirs reply
	if _, err := readMessage(conn, &theirs); err != nil {
		return err
	}
	if theirs.Refused != "" {
		return fmt.Errorf("%w: %s", ErrRejected, theirs.Refused)
	}
	at := slices.Index(mine.Keys, theirs.Key)
	if at < 0 || len(theirs.Nonce) != nonceSize {
		return errors.New("it uses a different cluster secret")
	}
	binding, err := channelBinding(conn)
	if err != nil {
		return err
	}
	if !hmac.Equal(theirs.MAC, handshakeMAC(keys[at], asCallee, encoded, theirs.Nonce, binding)) {
		return errors.New("its proof is invalid")
	}
	if _, err := writeMessage(conn, reply{MAC: handshakeMAC(keys[at], asCaller, encoded, theirs.Nonce, binding)}); err != nil {
		return err
	}
	var verdict reply
	if _, err := readMessage(conn, &verdict); err != nil {
		return err
	}
	if verdict.Refused != "" {
		return fmt.Errorf("%w: %s", ErrRejected, verdict.Refused)
	}
	return nil
}

// acceptHandshake runs the callee's side of the handshake and returns the caller's name.
func (p *Authenticator) acceptHandshake(conn net.Conn, in io.Reader) (string, error) {
	var theirs hello
	encoded, err := readMessage(in, &theirs)
	if err != nil {
		return "", err
	}
	reject := func(reason string) (string, error) {
		_, err := writeMessage(conn, reply{Refused: reason})
		return "", errors.Join(fmt.Errorf("rejected node %q: %s", theirs.Caller, reason), err)
	}
	authFailure := func(reason string) (string, error) {
		_, err := reject(reason)
		return "", fmt.Errorf("%w: %w", ErrPeerAuth, err)
	}
	keys := p.currentSecrets().Keys
	at := slices.IndexFunc(keys, func(key []byte) bool { return slices.Contains(theirs.Keys, Fingerprint(key)) })
	switch {
	case len(keys) == 0:
		return reject("this node is starting")
	case theirs.Callee != p.Node:
		return reject(fmt.Sprintf("this is node %q", p.Node))
	case p.Address != "" && theirs.Address != p.Address:
		return reject(fmt.Sprintf("this node is at %s", p.Address))
	case at < 0:
		return authFailure("the cluster secrets differ")
	case len(theirs.Nonce) != nonceSize:
		return reject("no nonce")
	}
	binding, err := channelBinding(conn)
	if err != nil {
		return "", err
	}
	mine := nonce()
	if _, err := writeMessage(conn, reply{Nonce: mine, Key: Fingerprint(keys[at]),
		MAC: handshakeMAC(keys[at], asCallee, encoded, mine, binding)}); err != nil {
		return "", err
	}
	var callerProof reply
	if _, err := readMessage(in, &callerProof); err != nil {
		return "", err
	}
	if !hmac.Equal(callerProof.MAC, handshakeMAC(keys[at], asCaller, encoded, mine, binding)) {
		return authFailure("wrong proof")
	}
	_, err = writeMessage(conn, reply{})
	return theirs.Caller, err
}

// channelBinding returns keying material that only the two ends of a TLS connection know, or nil without TLS.
func channelBinding(conn net.Conn) ([]byte, error) {
	secure, ok := conn.(interface{ ConnectionState() tls.ConnectionState })
	if !ok {
		return nil, nil
	}
	state := secure.ConnectionState()
	if !state.HandshakeComplete { // a connection that supports both modes and turned out to be unencrypted
		return nil, nil
	}
	return state.ExportKeyingMaterial("EXPORTER-session-manager-peer", nil, 32)
}

func nonce() []byte {
	b := make([]byte, nonceSize)
	_, _ = rand.Read(b) // never fails
	return b
}

func writeMessage(to io.Writer, message any) (encoded []byte, err error) {
	if encoded, err = json.Marshal(message); err != nil {
		return nil, err
	}
	if len(encoded) > maxMessageSize {
		return nil, fmt.Errorf("the handshake message is too large (%d bytes)", len(encoded))
	}
	frame := append([]byte(magic), Wire)
	frame = binary.BigEndian.AppendUint16(frame, uint16(len(encoded)))
	_, err = to.Write(append(frame, encoded...))
	return encoded, err
}

func readMessage(from io.Reader, message any) (encoded []byte, err error) {
	var head [messageHeaderSize]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return nil, err
	}
	length := int(binary.BigEndian.Uint16(head[messageHeaderSize-2:]))
	if string(head[:len(magic)]) != magic || head[len(magic)] != Wire || length > maxMessageSize {
		return nil, errors.New("invalid handshake message")
	}
	encoded = make([]byte, length)
	if _, err := io.ReadFull(from, encoded); err != nil {
		return nil, err
	}
	return encoded, json.Unmarshal(encoded, message)
}
