package account

// S3 holds the credentials of a webhook with FormatS3.
type S3 struct {
	KeyID  string `json:"key_id"`
	Secret string `json:"secret,omitempty"`
	Region string `json:"region,omitempty"` // if empty, the region in an Amazon URL, or else us-east-1
}

// S3Events lists the events whose files a webhook with FormatS3 can store.
var S3Events = []string{EventMessage, EventSent}
