package admin

import (
	"context"

	"session-manager/node/account"
)

// Release 1.0 would deliver the messages of groups, and delete the setting at the next change.
var ignoreGroups = Feature{Name: "the setting ignore_groups", Version: 2}

// Release 1.0 would delete the setting at the next change.
var transcription = Feature{Name: "the setting transcription", Version: 2}

// RequireForSettings calls Require if the previous release would misread an account's settings.
func (v *Versions) RequireForSettings(ctx context.Context, set account.Settings) error {
	switch {
	case set.IgnoreGroups:
		return v.Require(ctx, ignoreGroups)
	case set.Transcribes():
		return v.Require(ctx, transcription)
	}
	return nil
}

// Release 1.0 would pass all messages of groups to a bot.
var addressedGroups = Feature{Name: "the webhook option groups", Version: 2}

// Release 1.0 would post events to the bucket's URL.
var s3Format = Feature{Name: "the webhook format s3", Version: 2}

// RequireForWebhook calls Require if the previous release would misread a webhook.
func (v *Versions) RequireForWebhook(ctx context.Context, w *account.Webhook) error {
	if w.Groups != "" {
		return v.Require(ctx, addressedGroups)
	}
	if w.Format == account.FormatS3 {
		return v.Require(ctx, s3Format)
	}
	return nil
}
