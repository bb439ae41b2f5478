package payload

import "google.golang.org/protobuf/reflect/protoreflect"

// TypeUnknown is the type of a message whose content this device can't know: a type newer than this build, or a view-once message.
const TypeUnknown = "unknown"

// role says how a field of waE2E.Message is treated.
type role uint8

const (
	metadata role = iota // accompanies the content and is ignored
	hidden               // isn't shown as a message of its own
	wrapper              // holds another message
	shown                // is shown as a message
	labeled              // is shown as a message, but its text alone would be misleading
)

// kind is a row of the kinds table.
type kind struct {
	role role
	typ  string // the payload's type. Callers rely on these, misspellings included
}

// kinds classifies every field of waE2E.Message. A test fails when whatsmeow adds or removes one.
var kinds = map[protoreflect.Name]kind{
	// Ordinary content.
	"conversation":          {shown, "text"},
	"extendedTextMessage":   {shown, "text"},
	"imageMessage":          {shown, "image"},
	"videoMessage":          {shown, "video"},
	"ptvMessage":            {shown, "video"},
	"audioMessage":          {shown, "audio"},
	"documentMessage":       {shown, "document"},
	"stickerMessage":        {shown, "sticker"},
	"locationMessage":       {shown, "location"},
	"liveLocationMessage":   {shown, "location"},
	"contactMessage":        {shown, "contact"},
	"contactsArrayMessage":  {shown, "contact"},
	"pollCreationMessage":   {shown, "poll"},
	"pollCreationMessageV2": {shown, "poll"},
	"pollCreationMessageV3": {shown, "poll"},
	"pollCreationMessageV5": {shown, "poll"},
	"pollCreationMessageV6": {shown, "poll"},

	// Messages of businesses, and the replies to them.
	"templateMessage":            {shown, "template"},
	"highlyStructuredMessage":    {shown, "highlyStructured"},
	"interactiveMessage":         {shown, "interactive"},
	"buttonsMessage":             {shown, "buttons"},
	"listMessage":                {shown, "list"},
	"buttonsResponseMessage":     {shown, "buttonsResponse"},
	"listResponseMessage":        {shown, "listResponse"},
	"templateButtonReplyMessage": {shown, "templateButtonReply"},
	"interactiveResponseMessage": {shown, "interactiveResponse"},
	"orderMessage":               {shown, "order"},
	"productMessage":             {shown, "product"},
	"invoiceMessage":             {shown, "invoice"},
	"richResponseMessage":        {shown, "richResponse"},

	// Events, invitations, comments and answers.
	"eventMessage":                      {shown, "event"},
	"eventInviteMessage":                {shown, "eventInvite"},
	"scheduledCallCreationMessage":      {shown, "scheduledCallCreation"},
	"groupInviteMessage":                {shown, "groupInvite"},
	"newsletterAdminInviteMessage":      {shown, "newsletterAdminInvite"},
	"newsletterFollowerInviteMessageV2": {shown, "newsletterFollowerInviteMessageV2"},
	"commentMessage":                    {shown, "comment"},
	"encCommentMessage":                 {shown, "encComment"},
	"questionResponseMessage":           {shown, "questionResponse"},
	"statusQuestionAnswerMessage":       {shown, "statusQuestionAnswer"},
	"statusQuotedMessage":               {shown, "statusQuoted"},

	// Content that its text only labels. A payment's note alone, for example, would mislead.
	"requestPaymentMessage":       {labeled, "requestPayment"},
	"sendPaymentMessage":          {labeled, "sendPayment"},
	"paymentReminderMessage":      {labeled, "paymentReminder"},
	"splitPaymentMessage":         {labeled, "splitPayment"},
	"stickerPackMessage":          {labeled, "stickerPack"},
	"pollResultSnapshotMessage":   {labeled, "pollResultSnapshot"},
	"pollResultSnapshotMessageV3": {labeled, "pollResultSnapshotMessageV3"},
	"musicMessage":                {labeled, "music"},
	"bcallMessage":                {labeled, "bcall"},

	// Content of which a linked device learns only the type.
	"placeholderMessage":        {shown, "placeholder"},
	"paymentInviteMessage":      {shown, "paymentInvite"},
	"requestPhoneNumberMessage": {shown, "requestPhoneNumber"},
	"callLogMesssage":           {shown, "callLogMesssage"},
	"conditionalRevealMessage":  {shown, "conditionalReveal"},

	// Wrappers.
	"deviceSentMessage":          {role: wrapper},
	"botInvokeMessage":           {role: wrapper},
	"ephemeralMessage":           {role: wrapper},
	"viewOnceMessage":            {role: wrapper},
	"viewOnceMessageV2":          {role: wrapper},
	"viewOnceMessageV2Extension": {role: wrapper},
	"lottieStickerMessage":       {role: wrapper},
	"documentWithCaptionMessage": {role: wrapper},
	"editedMessage":              {role: wrapper},
	"groupMentionedMessage":      {role: wrapper},
	"spoilerMessage":             {role: wrapper},
	"botForwardedMessage":        {role: wrapper},
	"questionMessage":            {role: wrapper},
	"questionReplyMessage":       {role: wrapper},
	"limitSharingMessage":        {role: wrapper},
	"pollCreationMessageV4":      {role: wrapper},
	"associatedChildMessage":     {role: wrapper},

	// Changes to another message that have events of their own: see Describe.
	"protocolMessage":        {role: hidden},
	"reactionMessage":        {role: hidden},
	"encReactionMessage":     {role: hidden},
	"secretEncryptedMessage": {role: hidden},
	"pollUpdateMessage":      {role: hidden},
	"pinInChatMessage":       {role: hidden},

	// Changes to another message that have no event.
	"keepInChatMessage":               {role: hidden},
	"encEventResponseMessage":         {role: hidden},
	"pollAddOptionMessage":            {role: hidden},
	"scheduledCallEditMessage":        {role: hidden},
	"statusStickerInteractionMessage": {role: hidden},
	"declinePaymentRequestMessage":    {role: hidden},
	"cancelPaymentRequestMessage":     {role: hidden},
	"splitPaymentUpdateMessage":       {role: hidden},

	// Parts of other messages. The items of an album arrive one by one.
	"albumMessage":                   {role: hidden},
	"eventCoverImage":                {role: hidden},
	"pollCreationOptionImageMessage": {role: hidden},

	// Statuses and channels.
	"groupStatusMessage":                  {role: hidden},
	"groupStatusMessageV2":                {role: hidden},
	"statusMentionMessage":                {role: hidden},
	"groupStatusMentionMessage":           {role: hidden},
	"statusAddYours":                      {role: hidden},
	"statusNotificationMessage":           {role: hidden},
	"statusLinkPreviewMetadata":           {role: hidden},
	"newsletterAdminProfileMessage":       {role: hidden},
	"newsletterAdminProfileStatusMessage": {role: hidden},
	"newsletterScheduledMessage":          {role: hidden},

	// Messages for devices.
	"messageHistoryBundle":                  {role: hidden},
	"messageHistoryNotice":                  {role: hidden},
	"botTaskMessage":                        {role: hidden},
	"botPlatformRegistrationSuccessMessage": {role: hidden},
	"call":                                  {role: hidden},
	"chat":                                  {role: hidden},
	"stickerSyncRmrMessage":                 {role: hidden},
	"groupRootKeyShare":                     {role: hidden},
	"rootSecretDistributeMessage":           {role: hidden},

	// Keys and metadata that accompany any other field.
	"messageContextInfo":                         {role: metadata},
	"senderKeyDistributionMessage":               {role: metadata},
	"fastRatchetKeySenderKeyDistributionMessage": {role: metadata},
}

// textTypes holds the types for which HasTextFallback is true.
var textTypes = func() map[string]bool {
	types := make(map[string]bool)
	for _, k := range kinds {
		if k.role == shown {
			types[k.typ] = true
		}
	}
	return types
}()

// HasTextFallback reports whether a message of this type can be represented by its text in a format that lacks the
// type.
func HasTextFallback(typ string) bool { return textTypes[typ] }
