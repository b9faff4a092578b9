package fax

// EventReminder carries a Reminder. It is only mailed.
const EventReminder EventKind = "reminder"

// Reminder counts the faxes whose tasks have not moved, among those that an account holds or oversees.
type Reminder struct {
	Pressing int `msgpack:"p,omitempty"` // urgent, returned, failed or unread, after the time of tell-supervisors-after
	Older    int `msgpack:"o,omitempty"` // any task, after a day
}
