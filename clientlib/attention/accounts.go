package attention

// NoDefault is the kind of Matter for an account in several departments that has no default for sending.
const NoDefault = "no-default"

// WithoutDefault returns a problem for each of those accounts.
func WithoutDefault(accounts []string) (list []Matter) {
	const text = "is in several departments and has no default, so its faxes are personal and have no department's caller ID"
	for _, name := range accounts {
		list = append(list, Matter{What: NoDefault, Name: name, Who: name, Text: text})
	}
	return list
}
