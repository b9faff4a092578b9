package fax

// ApplicationRights are the rights that an application can have.
const ApplicationRights = MaySend | MaySendUrgent | MaySendForOthers | MaySeeReceived | MaySeeAll | MayAssign | MayAudit

// Application describes the account of a program, such as a records system. It states all of the account's
// access, because such an account can join no group and supervise no department.
type Application struct {
	Name string `msgpack:"n"`
	// Rights are among ApplicationRights. With MaySendForOthers, the program sends for everybody.
	Rights Rights `msgpack:"r"`
	// SendsFor lists the departments for whose members the program sends instead. It gives no sight of their faxes.
	SendsFor []string `msgpack:"s,omitempty"`
	// Departments lists those of which the account is a member, so that it sees their received faxes.
	Departments []string `msgpack:"d,omitempty"`
}

// Scopes returns the scopes of a new API token for a.
func (a Application) Scopes() Scopes {
	scopes := ScopeSend | ScopeStatus | ScopeInbox | ScopeView | ScopeAssign
	if a.Rights.Has(MayAudit) {
		scopes |= ScopeAdmin
	}
	return scopes
}

// ApplicationChange creates an application with an API token, or replaces the access of an existing one.
type ApplicationChange struct {
	Application
	New     bool
	Expires Millis // of the token; 0 means never
	Webhook string // if not empty, the URL of a new webhook with the application's name
}

// ApplicationSecrets holds the secrets that an ApplicationChange has created. They cannot be retrieved later.
type ApplicationSecrets struct{ Token, Webhook string }
