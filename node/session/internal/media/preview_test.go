package media

import (
	"bytes"
	"context"
	"errors"
	"image"
	"image/jpeg"
	"math/rand/v2"
	"testing"
	"time"

	"session-manager/node/lib/bubble"

	"session-manager/node/media/inspect"
)

func TestPreviewLeavesTimeForTheSend(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for left, want := range map[time.Duration]time.Duration{
			time.Minute: 7 * time.Second, 6500 * time.Millisecond: 2 * time.Second, 2500 * time.Millisecond: 0,
		} {
			ctx, cancel := context.WithTimeout(t.Context(), left)
			if got := previewTime(ctx, previewTimeout); got != want {
				t.Errorf("with %v left, a preview may take %v, want %v", left, got, want)
			}
			cancel()
		}
	})
}

func TestThumbnailOfNoiseFitsIntoTheMessage(t *testing.T) {
	noise := image.NewRGBA(image.Rect(0, 0, 140, 140))
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise.Pix)
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, noise, nil); err != nil {
		t.Fatal(err)
	}
	if got, err := inlineThumbnail(t.Context(), picture.Bytes()); err != nil || len(got) == 0 || len(got) > inspect.MaxThumbnailBytes {
		t.Errorf("got %d bytes, %v", len(got), err)
	}
}

func TestLoggedReasonsHaveNoAddresses(t *testing.T) {
	for message, want := range map[string]string{
		"the name shop.example does not resolve":       "the name ... does not resolve",
		`failed to parse Location header "/a?token=%"`: "failed to parse Location header ...",
		"the URL returned 404 Not Found":               "the URL returned 404 Not Found",
	} {
		if got := withoutAddresses(errors.New(message)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
