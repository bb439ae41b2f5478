package account

import (
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
)

// Profile is the account's own profile.
type Profile struct {
	address.Person
	Name, About  string
	Picture      PictureLink // zero if there is none
	DefaultTimer *int        // the disappearing-messages timer of new chats, in seconds; nil if WhatsApp didn't report it
}

// ProfileChange holds the fields of a Profile to change. Nil fields stay as they are.
type ProfileChange struct {
	Name, About  *string
	DefaultTimer *int
}

// Privacy maps the names in PrivacySettings to WhatsApp's values. A setting that WhatsApp didn't report is missing.
type Privacy map[string]string

// PrivacySetting describes one of an account's privacy settings.
type PrivacySetting struct {
	Name     string   // in the API
	Category string   // at WhatsApp
	Values   []string // the values that can be set; the phone can also set contact_blacklist, which needs a list of exceptions
}

// PrivacySettings lists the privacy settings in the order in which they are changed. Don't modify it.
var PrivacySettings = []PrivacySetting{
	{"last_seen", "last", []string{"all", "contacts", "none"}},
	{"online", "online", []string{"all", "match_last_seen"}},
	{"picture", "profile", []string{"all", "contacts", "none"}},
	{"about", "status", []string{"all", "contacts", "none"}},
	{"read_receipts", "readreceipts", []string{"all", "none"}},
	{"group_add", "groupadd", []string{"all", "contacts", "none"}},
	{"calls", "calladd", []string{"all", "known"}},
	{"messages", "messages", []string{"all", "contacts"}},
}

// BusinessProfile is the public profile of a WhatsApp Business account. Fields that the business hasn't filled in are empty.
type BusinessProfile struct {
	Description, Address, Email string
	Websites                    []string
	Categories                  []BusinessCategory
	Timezone                    string // of Hours
	Hours                       []BusinessHours
}

// BusinessCategory is a line of business.
type BusinessCategory struct{ ID, Name string }

// BusinessHours is a period in which a business is open.
type BusinessHours struct {
	Day, Mode     string         // as WhatsApp names them, such as mon and open_24h
	Opens, Closes *time.Duration // since midnight; nil if the mode has no times
}

// ErrNoBusinessProfile means that a person doesn't use WhatsApp Business.
var ErrNoBusinessProfile = codes.NoBusinessProfile.New("there is no business profile")

// Commands about profiles and timers. Besides the errors that a command lists, each can fail with an error of SendMessage.
type (
	// ReadProfile reads the account's own profile from WhatsApp.
	ReadProfile struct{ Profile Profile }
	// ChangeProfile changes the account's own profile one field at a time, and then reads it. It can fail with ErrAppStateNotReady.
	ChangeProfile struct {
		Change ProfileChange

		Applied []string // the API's names of the fields that were changed, also after an error
		Profile Profile
	}
	// SetProfilePicture sets the account's own picture, or removes it if File is nil.
	SetProfilePicture struct {
		File      *File
		PictureID string
	}
	// ReadPrivacy reads the account's privacy settings from WhatsApp.
	ReadPrivacy struct{ Privacy Privacy }
	// ChangePrivacy changes privacy settings one at a time.
	ChangePrivacy struct {
		Change Privacy

		Applied []string // the settings that were changed, also after an error
		Privacy Privacy
	}
	// ReadBusinessProfile reads a person's business profile. It can fail with ErrNoBusinessProfile.
	ReadBusinessProfile struct {
		Of string

		Person  address.Person
		Profile BusinessProfile
	}
	// SetChatTimer sets the disappearing-messages timer of a direct chat or a group. Seconds must be 0, or 1, 7 or 90 days. In a direct
	// chat it sends a message under Key. In a group it has the errors of ChangeGroup.
	SetChatTimer struct {
		Chat     string
		Seconds  uint32
		Key      string
		BodyHash [32]byte

		Replayed bool
	}
	// ReadChatTimer sets Seconds to the disappearing-messages timer of a direct chat or a group, or to 0 if none is known.
	ReadChatTimer struct {
		Chat    string
		Seconds uint32
	}
)

// IsTimer reports whether WhatsApp supports a disappearing-messages timer of this many seconds: 24 hours, 7 days, 90 days, or 0 for off.
func IsTimer(seconds int64) bool {
	return seconds == 0 || seconds == 86_400 || seconds == 604_800 || seconds == 7_776_000
}
