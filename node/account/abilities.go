package account

// Abilities is a set of features that a node supports. Nodes publish it in etcd, so that during a rolling upgrade no request goes to a
// node that would perform only a part of it. A new route needs no ability, because older nodes reject routes that they don't know.
type Abilities uint64

// The values are stored in etcd, so they never change.
const (
	// RichMessages covers the types gif, video_note and album, and the fields link_preview, view_once, convert and choices.native.
	RichMessages Abilities = 1 << iota
	// Outbox covers sending the items of the outbox, and the settings in SendingRules.
	Outbox
	// ChatReads covers marking a whole chat as read.
	ChatReads
	// Communities covers the fields is_community and community of POST /groups.
	Communities
	// Channels covers a channel as the recipient of a message or a reaction.
	Channels
	// Origins covers the field by_person.
	Origins
	// Spellings covers the type auto, and values that older nodes misread or ignore, such as a phone number that ends in ".0".
	Spellings
	// Batches covers pausing a batch. An older node never reads a paused item, but would send one that it has read before the pause.
	Batches
	// Bots covers bursts, pausing a bot, the Chatwoot bridge, and the fields markdown, unless_bot_paused and seconds.
	Bots

	// AllAbilities are those of this release.
	AllAbilities = RichMessages | Outbox | ChatReads | Channels | Communities | Origins | Spellings | Batches | Bots
)
