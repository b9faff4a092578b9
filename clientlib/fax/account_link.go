package fax

// AccountLink assigns an existing account to a person at an identity provider. If Person.ID is
// empty, the link takes effect at the next single sign-on with the name Person.Login.
type AccountLink struct {
	Account string   `msgpack:"a" json:"account"` // name of the account
	Person  External `msgpack:"p" json:"person"`
	// Replaces names the account that the person has now, if any. Linking removes that account.
	Replaces string `msgpack:"r,omitempty" json:"replaces,omitempty"`
}
