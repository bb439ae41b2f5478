package profile

import (
	"context"
	"net/http"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// ReadPrivacy reads the account's privacy settings. It also refreshes whatsmeow's copy, which determines the type of read receipts. It
// returns the errors of conn.Conn.QueryError.
func (s Service) ReadPrivacy(ctx context.Context) (account.Privacy, error) {
	var settings *types.PrivacySettings
	err := s.Conn.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		settings, err = client.TryFetchPrivacySettings(ctx, true)
		return err
	})
	if err != nil {
		return nil, s.Conn.QueryError(err)
	}
	return privacyOf(settings, func(types.PrivacySettingType) bool { return true }), nil
}

// ChangePrivacy changes the settings that differ from the current ones. It returns the errors of ReadPrivacy and conn.Conn.Mutate.
func (s Service) ChangePrivacy(ctx context.Context, c *account.ChangePrivacy) (err error) {
	if c.Privacy, err = s.ReadPrivacy(ctx); err != nil {
		return err
	}
	changed := account.Privacy{}
	defer func() { s.reportPrivacy(s.Conn.Context(), changed) }()
	for _, setting := range account.PrivacySettings {
		value, wanted := c.Change[setting.Name]
		if !wanted || value == c.Privacy[setting.Name] {
			continue
		}
		if err := s.Conn.RunMutation(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
			_, err := client.SetPrivacySetting(ctx, types.PrivacySettingType(setting.Category), types.PrivacySetting(value))
			return err
		}); err != nil {
			return err
		}
		if err := s.confirmPrivacy(ctx, setting.Name, value); err != nil {
			return err
		}

		c.Privacy[setting.Name] = value
		changed[setting.Name] = value
		c.Applied = append(c.Applied, setting.Name)
	}
	return nil
}

// confirmPrivacy checks that a setting has its new value. WhatsApp refuses a change inside a successful response, which whatsmeow doesn't
// read.
func (s Service) confirmPrivacy(ctx context.Context, name, value string) error {
	current, err := s.ReadPrivacy(ctx)
	switch {
	case err != nil:
		return conn.UnknownOutcome(err)
	case current[name] != value:
		return s.Conn.QueryRejection("change", http.StatusNotAcceptable, new(waBinary.Node))
	}
	return nil
}

// privacyOf returns the settings that have a value and whose category matches.
func privacyOf(s *types.PrivacySettings, match func(types.PrivacySettingType) bool) account.Privacy {
	values := map[types.PrivacySettingType]types.PrivacySetting{
		types.PrivacySettingTypeLastSeen: s.LastSeen, types.PrivacySettingTypeOnline: s.Online,
		types.PrivacySettingTypeProfile: s.Profile, types.PrivacySettingTypeStatus: s.Status,
		types.PrivacySettingTypeReadReceipts: s.ReadReceipts, types.PrivacySettingTypeGroupAdd: s.GroupAdd,
		types.PrivacySettingTypeCallAdd: s.CallAdd, types.PrivacySettingTypeMessages: s.Messages,
	}
	privacy := account.Privacy{}
	for _, setting := range account.PrivacySettings {
		if category := types.PrivacySettingType(setting.Category); values[category] != "" && match(category) {
			privacy[setting.Name] = string(values[category])
		}
	}
	return privacy
}
