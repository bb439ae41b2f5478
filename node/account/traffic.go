package account

import "time"

// TrafficRetention is how long a day's counts are kept. It allows comparing a month with the same month of the previous year.
const TrafficRetention = 400 * 24 * time.Hour

// Traffic has the numbers of an account's messages in a period.
type Traffic struct {
	Cliente   int64
	DeletedAt time.Time // zero unless the account has been deleted; its ID may have a new account
	Day       time.Time // zero for the total of a period

	Sent, SentFromPhone, Received int64
	TranscribedSeconds            int64
}

// TrafficQuery selects the counts of a report.
type TrafficQuery struct {
	Since, Until time.Time // midnights in UTC; Until is exclusive
	ByDay        bool
	WithDeleted  bool
}
