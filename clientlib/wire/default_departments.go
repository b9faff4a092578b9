package wire

// AskWithoutDefault lists the accounts in several departments that have no default for sending.
var AskWithoutDefault = list[Done]("without-default-department", func(a *NameList) *[]string { return &a.Accounts }, administrators)

// NameList is one batch of account names.
type NameList struct {
	Accounts []string `msgpack:"i"`
}

// Check implements Message.
func (l *NameList) Check() error {
	var f validator
	f.names("the accounts", l.Accounts, MaxList)
	return f.err
}
